package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The range of texts that a pattern can match. Texts sort by code point.
public final class TextPrefixes {
    /// Of the functions that compute bounds, which are in no catalog. The next lower ones are taken, too.
    private static final int BOUND_OID = -998_100;

    /// The range of a pattern that only the run knows.
    enum Bound {
        START,
        /// NULL if no text is above the range.
        END,
        /// The start if the range has no end, and otherwise NULL.
        START_WITHOUT_END
    }

    private TextPrefixes() {}

    /// Whether it is LIKE or `starts_with`, and heeds case.
    public static boolean isMatch(Expr.Call call) {
        return call.callee().isOperator("~~")
                ? call.children().getFirst().type().kind() != TypeKind.CITEXT
                        && call.children().getLast().type().kind().isString()
                : call.callee().name().equals("starts_with");
    }

    /// What the first argument of a match with a constant pattern must begin with; empty for other calls.
    public static String requiredBy(Expr.Call call) {
        return isMatch(call)
                        && call.children().getLast() instanceof Expr.Constant(String pattern, _)
                ? prefixOf(call, pattern)
                : "";
    }

    /// Whether parameters give the pattern of a match, unless it is expected to have no prefix.
    static boolean isGivenAtRun(Expr.Call call) {
        Expr pattern = call.children().getLast();
        return isMatch(call)
                && Parameters.decide(pattern)
                && !(Parameters.expected(pattern) instanceof Expr.Constant(String typical, _)
                        && prefixOf(call, typical).isEmpty());
    }

    static Expr bound(Expr.Call match, Bound bound) {
        int oid = BOUND_OID - 2 * bound.ordinal() - (match.callee().isOperator("~~") ? 1 : 0);
        Callee callee =
                new Callee(
                        oid,
                        "prefix_bound",
                        null,
                        List.of(SqlType.TEXT),
                        SqlType.TEXT,
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        (_, arguments) ->
                                arguments[0] instanceof String pattern
                                        ? boundOf(prefixOf(match, pattern), bound)
                                        : null);
        return new Expr.Call(callee, List.of(match.children().getLast()));
    }

    private static @Nullable String boundOf(String prefix, Bound bound) {
        return switch (bound) {
            case START -> prefix;
            case END -> end(prefix);
            case START_WITHOUT_END -> end(prefix) == null ? prefix : null;
        };
    }

    private static String prefixOf(Expr.Call match, String pattern) {
        return match.callee().isOperator("~~") ? ofLike(pattern) : pattern;
    }

    /// The least text above all that have the prefix; null if there is none.
    static @Nullable String end(String prefix) {
        int[] points = prefix.codePoints().toArray();
        for (int last = points.length - 1; last >= 0; last--) {
            if (points[last] < Character.MAX_CODE_POINT) {
                int next = points[last] + 1;
                points[last] = next == Character.MIN_SURROGATE ? Character.MAX_SURROGATE + 1 : next;
                return new String(points, 0, last + 1);
            }
        }
        return null;
    }

    private static String ofLike(String pattern) {
        StringBuilder prefix = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char next = pattern.charAt(i);
            if (next == '%' || next == '_' || (next == '\\' && ++i == pattern.length())) {
                break;
            }
            prefix.append(pattern.charAt(i));
        }
        return prefix.toString();
    }
}
