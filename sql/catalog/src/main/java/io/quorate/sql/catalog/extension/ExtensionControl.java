package io.quorate.sql.catalog.extension;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.collation.CaseMapping;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parameters of an extension's control file, with those that the file of one version overrides.
public record ExtensionControl(Map<String, String> parameters) {
    static final ExtensionControl EMPTY = new ExtensionControl(Map.of());

    private static final Set<String> FLAGS = Set.of("relocatable", "superuser", "trusted");
    private static final Set<String> PRIMARY_ONLY = Set.of("default_version", "directory");
    private static final Set<String> OTHERS =
            Set.of("comment", "encoding", "module_pathname", "requires", "schema");

    /// A line of the form `[name [=] value] [# comment]`, whose value is quoted or a single word.
    private static final Pattern LINE =
            Pattern.compile(
                    "\\s*+(?:(\\w++)\\s*+=?+\\s*+(?:'((?:[^'\\\\]++|\\\\.|'')*+)'|([^\\s#']++)))?\\s*+(?:#.*)?");

    private static final Pattern ESCAPE = Pattern.compile("[\\\\'](.)");

    public ExtensionControl {
        parameters = Map.copyOf(parameters);
    }

    /// Adds the parameters of a file. Throws 42601 or 22023 if the file is invalid.
    ExtensionControl with(String file, String text, boolean isPrimary) {
        Map<String, String> all = new TreeMap<>(parameters);
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i));
            if (!line.matches()) {
                throw invalid("syntax error in file \"%s\" line %d".formatted(file, i + 1));
            }
            String name = line.group(1);
            if (name == null) {
                continue;
            }
            String value =
                    line.group(2) == null
                            ? line.group(3)
                            : ESCAPE.matcher(line.group(2)).replaceAll("$1");
            if (!FLAGS.contains(name)
                    && !OTHERS.contains(name)
                    && !(isPrimary && PRIMARY_ONLY.contains(name))) {
                throw invalid("unrecognized parameter \"%s\" in file \"%s\"".formatted(name, file));
            }
            if (FLAGS.contains(name) && TypeText.booleanOf(value) == null) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "parameter \"" + name + "\" requires a Boolean value");
            }
            all.put(name, value);
        }
        ExtensionControl control = new ExtensionControl(all);
        if (control.isRelocatable() && control.schema() != null) {
            throw invalid("parameter \"schema\" cannot be specified when \"relocatable\" is true");
        }
        return control;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, message);
    }

    public @Nullable String defaultVersion() {
        return parameters.get("default_version");
    }

    public @Nullable String comment() {
        return parameters.get("comment");
    }

    /// The only schema that the extension can be installed in; null if it can be in any.
    public @Nullable String schema() {
        return parameters.get("schema");
    }

    /// The names of the extensions that must be installed first.
    public List<String> requires() {
        return Stream.of(parameters.getOrDefault("requires", "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .map(name ->
                        name.startsWith("\"")
                                ? name.replace("\"", "")
                                : CaseMapping.asciiLower(name))
                .toList();
    }

    public boolean isRelocatable() {
        return flag("relocatable", "off");
    }

    /// Whether the scripts run as a superuser. Otherwise they run as the role that installs them.
    public boolean needsSuperuser() {
        return flag("superuser", "on");
    }

    /// Whether CREATE on the database suffices for scripts that [need a superuser][#needsSuperuser].
    public boolean isTrusted() {
        return flag("trusted", "off");
    }

    private boolean flag(String name, String otherwise) {
        return Boolean.TRUE.equals(TypeText.booleanOf(parameters.getOrDefault(name, otherwise)));
    }
}
