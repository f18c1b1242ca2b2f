package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.released.Released;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The commands, flags and configuration variables of a release are still accepted.
class ReleasedCommandsTest {
    @Test
    void nothingReleasedIsRemovedOrBecomesRequired() throws IOException {
        assertThat(facts()).containsAll(Released.lines("commands"));
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.record", matches = "[0-9.]+")
    void aReleaseIsRecorded() throws IOException {
        Released.record("commands", facts());
    }

    private static Set<String> facts() {
        Set<String> facts = new TreeSet<>();
        add(QuorateCommand.commandLine(Map.of()).getCommandSpec(), facts);
        return facts;
    }

    private static void add(CommandSpec command, Set<String> facts) {
        String name = command.qualifiedName();
        facts.add(
                name
                        + ": requires "
                        + command.options().stream()
                                .filter(OptionSpec::required)
                                .map(OptionSpec::longestName)
                                .sorted()
                                .toList());
        command.positionalParameters()
                .forEach(each ->
                        facts.add(name + ": argument " + each.index() + " takes " + each.arity()));
        for (OptionSpec option : command.options()) {
            for (String flag : option.hidden() ? new String[0] : option.names()) {
                facts.add(name + ": " + flag + (option.arity().max() == 0 ? "" : " VALUE"));
                if (option.completionCandidates() != null) {
                    option.completionCandidates()
                            .forEach(value -> facts.add(name + ": " + flag + " " + value));
                }
            }
        }
        if (command.findOption("--config") != null) {
            variablesOf(command).forEach(variable -> facts.add(name + ": " + variable));
        }
        command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .forEach(each -> add(each, facts));
    }

    /// The variables that the command looks up in an empty environment.
    @SuppressWarnings("JdkObsolete") // Picocli takes a Stack.
    private static Set<String> variablesOf(CommandSpec command) {
        Set<String> read = new TreeSet<>();
        Map<String, String> environment =
                new HashMap<>() {
                    @Override
                    public String get(Object name) {
                        read.add((String) name);
                        return "";
                    }
                };
        new Configuration(environment)
                .preprocess(new Stack<>(), command, command.findOption("--config"), Map.of());
        return read;
    }
}
