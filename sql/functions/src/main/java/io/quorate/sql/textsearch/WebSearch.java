package io.quorate.sql.textsearch;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.textsearch.QueryNormalizer.Part;
import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import org.jspecify.annotations.Nullable;

/// The syntax of `websearch_to_tsquery`, in which every text is valid. The operators of `tsquery` count as spaces.
///
/// ```
/// query       = conjunction { "or" conjunction }
/// conjunction = operand { operand }
/// operand     = { "-" } ( word | '"' text '"' )
/// ```
final class WebSearch {
    private final String text;
    private final QueryNormalizer normalizer;
    private int offset;

    WebSearch(String text, QueryNormalizer normalizer) {
        this.text = text;
        this.normalizer = normalizer;
    }

    /// Null if the text is blank.
    @Nullable Part parse() {
        if (!skipSeparators()) {
            return null;
        }
        Part query = conjunction();
        while (offset < text.length()) {
            offset += "or".length();
            query = normalizer.binary(Operator.OR, query, conjunction(), 0);
        }
        return query;
    }

    private Part conjunction() {
        Part all = operand();
        while (skipSeparators() && !isAtOr()) {
            all = normalizer.binary(Operator.AND, all, operand(), 0);
        }
        return all;
    }

    private Part operand() {
        int negations = 0;
        while (skipSeparators() && text.charAt(offset) == '-') {
            negations++;
            offset++;
        }
        Part operand =
                normalizer.operand(text.startsWith("\"", offset) ? quoted() : word(), 0, false);
        for (int i = 0; i < negations; i++) {
            operand = normalizer.not(operand);
        }
        return operand;
    }

    private String quoted() {
        int start = offset + 1;
        int close = text.indexOf('"', start);
        offset = close < 0 ? text.length() : close + 1;
        return text.substring(start, close < 0 ? offset : close);
    }

    /// A colon starts a new word.
    private String word() {
        int start = offset;
        for (; offset < text.length(); offset++) {
            char c = text.charAt(offset);
            if (isSeparator(c) || c == '"' || (c == ':' && offset > start)) {
                break;
            }
        }
        return text.substring(start, offset);
    }

    /// `or` is an operator if it is a whole word, and something follows the character that ends it.
    private boolean isAtOr() {
        int after = offset + "or".length();
        if (after >= text.length() || !text.regionMatches(true, offset, "or", 0, 2)) {
            return false;
        }
        int next = text.codePointAt(after);
        if (next == '-' || next == '_' || Characters.isLetterOrDigit(next)) {
            return false;
        }
        int rest = after + Character.charCount(next);
        while (rest < text.length() && Characters.isSpace(text.charAt(rest))) {
            rest++;
        }
        return rest < text.length();
    }

    /// False at the end of the text.
    private boolean skipSeparators() {
        Cancellation.step();
        while (offset < text.length() && isSeparator(text.charAt(offset))) {
            offset++;
        }
        return offset < text.length();
    }

    private static boolean isSeparator(char c) {
        return Characters.isSpace(c) || "!&|()<".indexOf(c) >= 0;
    }
}
