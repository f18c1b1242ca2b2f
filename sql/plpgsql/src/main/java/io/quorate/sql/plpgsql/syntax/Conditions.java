package io.quorate.sql.plpgsql.syntax;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.ResourceLines;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The names of error conditions, as in appendix A of PostgreSQL's manual.
public final class Conditions {
    /// Stands for all errors but a cancel and a failed assertion.
    public static final String OTHERS = "others";

    private static final Map<String, List<String>> STATES = read();

    private Conditions() {}

    /// The SQLSTATEs of a name; a few have two. Throws 42704.
    public static List<String> statesOf(String name) {
        List<String> states = STATES.get(name);
        if (states == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "unrecognized exception condition \"" + name + "\"");
        }
        return states;
    }

    public static boolean isState(String text) {
        return text.length() == 5
                && text.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z'));
    }

    /// @param condition a SQLSTATE, which stands for its class if it ends in 000, or [#OTHERS]
    public static boolean matches(String condition, String state) {
        if (condition.equals(OTHERS)) {
            return !state.equals(ErrorCode.QUERY_CANCELED.sqlState())
                    && !state.equals(ErrorCode.ASSERT_FAILURE.sqlState());
        }
        return condition.endsWith("000")
                ? state.regionMatches(0, condition, 0, 2)
                : state.equals(condition);
    }

    private static Map<String, List<String>> read() {
        Map<String, List<String>> states = new HashMap<>();
        for (String line :
                ResourceLines.of(Conditions.class, "/io/quorate/sql/plpgsql/conditions.tsv")) {
            List<String> fields = List.of(line.split("\t", -1));
            states.put(fields.getFirst(), fields.subList(1, fields.size()));
        }
        return Map.copyOf(states);
    }
}
