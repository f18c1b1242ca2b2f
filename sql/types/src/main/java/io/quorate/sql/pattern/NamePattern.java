package io.quorate.sql.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The part of a LIKE pattern or regular expression that a sorted index of names can search for. Every name that the original
/// matches also matches this.
///
/// @param literals texts with one arbitrary character between each and the next; at least one
/// @param isOpen whether anything may follow the last
public record NamePattern(List<String> literals, boolean isOpen) {
    private static final String REGEX_OPERATORS = "\\^$.|?*+()[]{}";

    /// More than a name has characters. The rest of a longer pattern is left open.
    private static final int LIKE_LENGTH_MAX = 256;

    public static NamePattern exactly(String name) {
        return new NamePattern(List.of(name), false);
    }

    /// Reads a LIKE pattern up to its first `%`.
    public static NamePattern ofLike(String pattern) {
        List<String> literals = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        boolean isOpen = false;
        for (int i = 0; i < pattern.length() && !isOpen; i++) {
            char next = pattern.charAt(i);
            if (next == '%' || i > LIKE_LENGTH_MAX || (next == '\\' && ++i == pattern.length())) {
                isOpen = true;
            } else if (next == '_') {
                literals.add(literal.toString());
                literal.setLength(0);
            } else {
                literal.append(pattern.charAt(i));
            }
        }
        literals.add(literal.toString());
        return new NamePattern(literals, isOpen);
    }

    /// Reads the forms that psql sends, `^(name)$` and `^(prefix.*)$`. Any other gives a pattern that matches all names.
    public static NamePattern ofRegex(String regex) {
        if (regex.startsWith("^(") && regex.endsWith(")$")) {
            boolean isOpen = regex.endsWith(".*)$");
            String literal = regex.substring(2, regex.length() - (isOpen ? 4 : 2));
            if (literal.chars().allMatch(each -> REGEX_OPERATORS.indexOf(each) < 0)) {
                return new NamePattern(List.of(literal), isOpen);
            }
        }
        return new NamePattern(List.of(""), true);
    }

    /// What all matching names begin with.
    public String prefix() {
        return literals.getFirst();
    }

    /// Visits the names of an index that match, and skips the ranges between them. It may also visit a name that the index lacks.
    ///
    /// @param ceiling gives the first name of the index that is not below its argument, or null
    /// @param visitor returns false to end the search
    /// @return false if the visitor ended it
    public boolean search(Function<String, @Nullable String> ceiling, Predicate<String> visitor) {
        return search(prefix(), 1, ceiling, visitor);
    }

    /// @param start matches the first `matched` literals
    private boolean search(
            String start,
            int matched,
            Function<String, @Nullable String> ceiling,
            Predicate<String> visitor) {
        boolean isLast = matched == literals.size();
        if (isLast && !isOpen) {
            return visitor.test(start);
        }
        String name = ceiling.apply(isLast ? start : start + Character.MIN_VALUE);
        while (name != null && name.startsWith(start)) {
            String head =
                    isLast ? name : name.substring(0, name.offsetByCodePoints(start.length(), 1));
            if (!(isLast
                    ? visitor.test(name)
                    : search(head + literals.get(matched), matched + 1, ceiling, visitor))) {
                return false;
            }
            String next = isLast ? name + Character.MIN_VALUE : withNextCharacter(head);
            name = next == null ? null : ceiling.apply(next);
        }
        return true;
    }

    /// Increments the last character; null if it is the highest.
    private static @Nullable String withNextCharacter(String text) {
        int last = text.length() - 1;
        return text.charAt(last) == Character.MAX_VALUE
                ? null
                : text.substring(0, last) + (char) (text.charAt(last) + 1);
    }
}
