package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.type.TypeKind;
import org.jspecify.annotations.Nullable;

/// The range of texts that a pattern can match. Texts sort by code point.
final class TextPrefixes {
    private TextPrefixes() {}

    /// What the first argument of LIKE or `starts_with` must begin with; empty for other calls. The pattern
    /// must be a constant: one that may turn out to have no prefix would scan the whole index.
    static String requiredBy(Expr.Call call) {
        if (!(call.children().getLast() instanceof Expr.Constant(String pattern, _))) {
            return "";
        }
        if (call.callee().isOperator("~~")) {
            boolean ignoresCase = call.children().getFirst().type().kind() == TypeKind.CITEXT;
            return ignoresCase ? "" : ofLike(pattern);
        }
        return call.callee().name().equals("starts_with") ? pattern : "";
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
