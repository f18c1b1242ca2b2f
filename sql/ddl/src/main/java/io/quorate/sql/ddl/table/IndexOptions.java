package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.parse.ast.Option;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Checks the options of an inverted or vector index and of its operator classes, and gives them as `name=value`. They tune
/// structures that only PostgreSQL has, and are kept so that a dump has them.
final class IndexOptions {
    static final Set<String> BOOLEANS =
            Set.of("true", "false", "t", "f", "yes", "no", "y", "n", "on", "off", "1", "0");

    private static final int SIGNATURE_BYTES_MAX = 2_024;
    private static final Set<String> SIGNATURE_CLASSES =
            Set.of(
                    "tsvector_ops",
                    "gist_trgm_ops",
                    "gist_hstore_ops",
                    "gist_ltree_ops",
                    "gist__ltree_ops");

    private IndexOptions() {}

    static List<String> ofIndex(String method, List<Option> options) {
        return checked(
                options,
                switch (method) {
                    case OperatorClass.GIN -> Set.of("fastupdate", "gin_pending_list_limit");
                    case VectorClasses.HNSW -> Set.of("m", "ef_construction");
                    case VectorClasses.IVFFLAT -> Set.of("lists");
                    default -> Set.of("fillfactor", "buffering");
                });
    }

    static List<String> ofClass(OperatorClass operatorClass, List<Option> options) {
        if (!options.isEmpty()
                && (operatorClass.method().equals(OperatorClass.GIN)
                        || !SIGNATURE_CLASSES.contains(operatorClass.name()))) {
            throw invalid("operator class " + operatorClass.name() + " has no options");
        }
        return checked(options, Set.of("siglen"));
    }

    private static List<String> checked(List<Option> options, Set<String> known) {
        List<String> texts = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Option option : options) {
            String name = option.name();
            if (!known.contains(name)) {
                throw invalid("unrecognized parameter \"" + name + "\"");
            }
            if (!seen.add(name)) {
                throw repeated(name);
            }
            String value = option.value() == null ? "true" : option.text();
            switch (name) {
                case "fastupdate" -> requireOneOf(BOOLEANS, "boolean", name, value);
                case "buffering" -> requireOneOf(Set.of("on", "off", "auto"), "enum", name, value);
                case "fillfactor" -> requireBetween(10, 100, name, value);
                case "m" -> requireBetween(2, 100, name, value);
                case "ef_construction" -> requireBetween(4, 1_000, name, value);
                case "lists" -> requireBetween(1, 32_768, name, value);
                case "siglen" -> requireBetween(1, SIGNATURE_BYTES_MAX, name, value);
                default -> requireBetween(64, Integer.MAX_VALUE, name, value);
            }
            texts.add(name + "=" + value);
        }
        return texts;
    }

    private static void requireOneOf(Set<String> allowed, String kind, String name, String value) {
        if (!allowed.contains(value.toLowerCase(Locale.ROOT))) {
            throw invalid("invalid value for %s option \"%s\": %s".formatted(kind, name, value));
        }
    }

    static QuorateException repeated(String name) {
        return invalid("parameter \"" + name + "\" specified more than once");
    }

    static int requireBetween(int least, int most, String name, String value) {
        int number;
        try {
            number = Integer.parseInt(value.strip());
        } catch (NumberFormatException notAnInteger) {
            throw invalid("invalid value for integer option \"%s\": %s".formatted(name, value));
        }
        if (number < least || number > most) {
            throw invalid("value %s out of bounds for option \"%s\"".formatted(value, name))
                    .withDetail(
                            "Valid values are between \"%d\" and \"%d\".".formatted(least, most));
        }
        return number;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
