package io.quorate.sql.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Makes a statement shorter as long as it keeps what is remarkable about it.
final class Shrinking {
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*'|[\\w.]+|::|[-+*/<>=~!@#%^&|?]+|\\S");
    private static final List<String> FILLERS = List.of("", "1", "true", "'a'", "NULL");

    private final Predicate<String> remarkable;
    private List<String> tokens;

    private Shrinking(String sql, Predicate<String> remarkable) {
        this.remarkable = remarkable;
        tokens = TOKEN.matcher(sql).results().map(match -> match.group()).toList();
    }

    static String shrink(String sql, Predicate<String> remarkable) {
        return new Shrinking(sql, remarkable).run();
    }

    /// Returns a query for each run of the statement's tokens whose brackets are balanced.
    static List<String> parts(String sql) {
        Shrinking whole = new Shrinking(sql, _ -> false);
        List<String> parts = new ArrayList<>();
        for (int from = 1; from < whole.tokens.size(); from++) {
            for (int to = from + 1; to <= whole.tokens.size(); to++) {
                if (whole.isBalanced(from, to - from)) {
                    parts.add("SELECT " + String.join(" ", whole.tokens.subList(from, to)));
                }
            }
        }
        return parts;
    }

    private String run() {
        boolean shorter = true;
        while (shorter) {
            shorter = false;
            for (int length = tokens.size() - 1; length > 0; length--) {
                for (int from = 0; from + length <= tokens.size(); from++) {
                    shorter |= isBalanced(from, length) && replace(from, length);
                }
            }
        }
        return String.join(" ", tokens);
    }

    private boolean replace(int from, int length) {
        for (String filler : FILLERS) {
            if (length == 1 && !filler.isEmpty()) {
                return false;
            }
            List<String> fewer = new ArrayList<>(tokens.subList(0, from));
            if (!filler.isEmpty()) {
                fewer.add(filler);
            }
            fewer.addAll(tokens.subList(from + length, tokens.size()));
            if (remarkable.test(String.join(" ", fewer))) {
                tokens = fewer;
                return true;
            }
        }
        return false;
    }

    private boolean isBalanced(int from, int length) {
        int open = 0;
        for (String token : tokens.subList(from, from + length)) {
            open += token.equals("(") || token.equals("[") ? 1 : 0;
            open -= token.equals(")") || token.equals("]") ? 1 : 0;
            if (open < 0) {
                return false;
            }
        }
        return open == 0;
    }
}
