package io.quorate.server.cli;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import org.apache.commons.text.similarity.LevenshteinDistance;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// Completes a command line from the environment and from a YAML file, in that order of precedence. The option
/// `--pg-port` is the variable `QUORATE_PG_PORT` and the key `pg-port`.
final class Configuration implements IParameterPreprocessor {
    private static final String CONFIG = "--config";
    private static final int TYPO_DISTANCE_MAX = 3;

    private final Map<String, String> environment;

    /// Puts `--config` into a command's help.
    static final class FileOption {
        @Option(
                names = CONFIG,
                paramLabel = "FILE",
                description =
                        "a YAML file of options without their dashes; variables such as"
                                + " QUORATE_PG_PORT override it, and flags override both")
        @Nullable Path file;
    }

    /// Reported in one line, without the usage text that follows a wrong flag.
    private static final class Invalid extends ParameterException {
        Invalid(CommandLine command, IllegalArgumentException cause) {
            super(command, cause.getMessage(), cause);
        }
    }

    Configuration(Map<String, String> environment) {
        this.environment = environment;
    }

    /// Applies to the subcommands that have `--config`. `init` takes only the variables, so that it can run in a node's environment.
    void install(CommandLine root) {
        IParameterExceptionHandler usual = root.getParameterExceptionHandler();
        root.setParameterExceptionHandler((wrong, arguments) -> {
            if (wrong instanceof Invalid) {
                wrong.getCommandLine().getErr().println("quorate: " + wrong.getMessage());
                return 1;
            }
            return usual.handleParseException(wrong, arguments);
        });
        for (CommandLine command : root.getSubcommands().values()) {
            if (command.getCommandSpec().findOption(CONFIG) != null
                    || command.getCommand() instanceof InitCommand) {
                command.getCommandSpec().preprocessor(this);
            }
        }
    }

    @Override
    public boolean preprocess(
            Stack<String> arguments,
            CommandSpec command,
            ArgSpec unused,
            Map<String, Object> info) {
        List<String> given = List.copyOf(arguments).reversed();
        if (given.contains("--help") || given.contains("-h")) {
            return false;
        }
        Map<String, String> values = new LinkedHashMap<>();
        try {
            String file = command.findOption(CONFIG) == null ? null : fileOf(given);
            if (file != null) {
                values.putAll(read(Path.of(file), command));
            }
            values.putAll(fromEnvironment(command));
        } catch (IllegalArgumentException wrong) {
            throw new Invalid(command.commandLine(), wrong);
        }
        given.forEach(argument -> values.remove(argument.split("=", 2)[0]));
        values.forEach((name, value) -> arguments.push(name + "=" + value));
        return false;
    }

    private @Nullable String fileOf(List<String> given) {
        for (int i = 0; i < given.size(); i++) {
            if (given.get(i).startsWith(CONFIG + "=")) {
                return given.get(i).substring(CONFIG.length() + 1);
            }
            if (given.get(i).equals(CONFIG) && i + 1 < given.size()) {
                return given.get(i + 1);
            }
        }
        return variable(CONFIG);
    }

    private Map<String, String> fromEnvironment(CommandSpec command) {
        Map<String, String> values = new LinkedHashMap<>();
        for (OptionSpec option : configurable(command)) {
            String name = option.longestName();
            String value = variable(name);
            if (value != null) {
                values.put(name, checked(option, value, variableName(name)));
            }
        }
        return values;
    }

    /// Kubernetes sets QUORATE_PG_PORT to a `tcp://` address if there is a service named quorate-pg.
    private @Nullable String variable(String option) {
        String value = environment.get(variableName(option));
        return value == null || value.isEmpty() || value.startsWith("tcp://") ? null : value;
    }

    private static String variableName(String option) {
        return "QUORATE_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static Map<String, String> read(Path file, CommandSpec command) {
        Map<String, String> values = new LinkedHashMap<>();
        Node root = parse(file);
        if (root == null) {
            return values;
        }
        if (!(root instanceof MappingNode mapping)) {
            throw wrong(place(file, root), "expected lines of the form key: value");
        }
        for (NodeTuple entry : mapping.getValue()) {
            String place = place(file, entry.getKeyNode());
            String key =
                    entry.getKeyNode() instanceof ScalarNode word
                            ? word.getValue().toLowerCase(Locale.ROOT)
                            : "";
            OptionSpec option = optionOf(key, command, place);
            String value =
                    checked(option, textOf(entry.getValueNode(), place, key), place + ": " + key);
            if (values.put(option.longestName(), value) != null) {
                throw wrong(place, "the key \"" + key + "\" is given twice");
            }
        }
        return values;
    }

    /// Builds the tree only, so no tag can name a class to instantiate. Null for a file without content.
    private static @Nullable Node parse(Path file) {
        try {
            return new Yaml().compose(new StringReader(ConfigurationText.read(file)));
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    "cannot read the configuration "
                            + file
                            + ": "
                            + FailureReport.sentence(unreadable).replace(file + ": ", ""),
                    unreadable);
        } catch (MarkedYAMLException malformed) {
            throw wrong(
                    file + ":" + (malformed.getProblemMark().getLine() + 1),
                    malformed.getProblem());
        } catch (YAMLException malformed) {
            throw wrong(file.toString(), String.valueOf(malformed.getMessage()));
        }
    }

    private static OptionSpec optionOf(String key, CommandSpec command, String place) {
        String hint = "`quorate " + command.name() + " --help` lists the options";
        int nearest = TYPO_DISTANCE_MAX + 1;
        for (OptionSpec option : configurable(command)) {
            String name = option.longestName().substring(2);
            int distance = LevenshteinDistance.getDefaultInstance().apply(key, name);
            if (distance == 0) {
                return option;
            }
            if (distance < nearest && 2 * distance < name.length()) {
                nearest = distance;
                hint = "did you mean \"" + name + "\"?";
            }
        }
        throw wrong(place, "unknown key \"" + key + "\"; " + hint);
    }

    /// A list is joined by commas, and a mapping becomes `key=value,…`, as `--peers` takes it.
    private static String textOf(Node node, String place, String key) {
        List<String> parts = new ArrayList<>();
        switch (node) {
            case SequenceNode list ->
                    list.getValue().forEach(item -> parts.add(scalar(item, place, key)));
            case MappingNode map ->
                    map.getValue()
                            .forEach(entry ->
                                    parts.add(
                                            scalar(entry.getKeyNode(), place, key)
                                                    + "="
                                                    + scalar(entry.getValueNode(), place, key)));
            default -> parts.add(scalar(node, place, key));
        }
        if (parts.isEmpty()) {
            throw wrong(place, key + " has no value");
        }
        return String.join(",", parts);
    }

    private static String scalar(Node node, String place, String key) {
        if (!(node instanceof ScalarNode scalar)) {
            throw wrong(place, key + " takes no nested lists or mappings");
        }
        if (scalar.getValue().isEmpty() || scalar.getTag().equals(Tag.NULL)) {
            throw wrong(place, key + " has no value");
        }
        return scalar.getValue();
    }

    /// Checks the type here, where the value's source is still known. No shell has expanded a `~` in these values.
    private static String checked(OptionSpec option, String value, String source) {
        Class<?> type = option.type();
        String expected = null;
        if (type == int.class || type == Integer.class) {
            expected = value.matches("-?\\d{1,9}") ? null : "a whole number";
        } else if (type == long.class || type == Long.class) {
            expected = value.matches("-?\\d{1,18}") ? null : "a whole number";
        } else if (type == boolean.class || type == Boolean.class) {
            if (value.matches("(?i)true|yes|on|false|no|off")) {
                return String.valueOf(value.matches("(?i)true|yes|on"));
            }
            expected = "true or false";
        } else if (type == Path.class && (value.equals("~") || value.startsWith("~/"))) {
            return System.getProperty("user.home") + value.substring(1);
        }
        if (expected != null) {
            throw new IllegalArgumentException(
                    source + " is " + expected + ", not \"" + value + "\"");
        }
        return value;
    }

    private static List<OptionSpec> configurable(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .filter(option -> !option.longestName().equals(CONFIG))
                .toList();
    }

    private static String place(Path file, Node node) {
        return file + ":" + (node.getStartMark().getLine() + 1);
    }

    private static IllegalArgumentException wrong(String place, String problem) {
        return new IllegalArgumentException(place + ": " + problem);
    }
}
