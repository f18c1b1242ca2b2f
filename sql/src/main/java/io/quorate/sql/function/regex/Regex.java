package io.quorate.sql.function.regex;

import io.quorate.common.env.WatchedText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A regular expression as PostgreSQL means it. For many threads.
final class Regex {
    /// Made when a match is asked for, not only whether there is one.
    private record Length(@Nullable RegexLength rule) {}

    private final Pattern pattern;
    private volatile @Nullable Length length;

    Regex(Pattern pattern) {
        this.pattern = pattern;
    }

    boolean isIn(String text) {
        return pattern.matcher(new WatchedText(text)).find();
    }

    /// The matches in a text, from its beginning on.
    Matches in(String text) {
        Length known = length;
        if (known == null) {
            known = new Length(RegexLength.of(pattern));
            length = known;
        }
        RegexLength rule = known.rule();
        return new Matches(
                pattern.matcher(new WatchedText(text)),
                rule == null ? null : rule.over(text),
                text);
    }

    /// One match after the other, each behind the one before.
    static final class Matches {
        private final Matcher matcher;
        private final RegexLength.@Nullable Run length;
        private final String text;
        private int next;

        private Matches(Matcher matcher, RegexLength.@Nullable Run length, String text) {
            this.matcher = matcher;
            this.length = length;
            this.text = text;
        }

        /// The first match from there on.
        boolean find(int from) {
            next = from;
            return find();
        }

        boolean find() {
            if (next > text.length() || !matcher.find(next)) {
                return false;
            }
            int start = matcher.start();
            int end = length == null ? -1 : length.end(start);
            if (end >= 0 && end != matcher.end()) {
                stretch(start, end);
            }
            next = matcher.end() + (matcher.end() == start ? 1 : 0);
            return true;
        }

        /// Finds the groups of a match whose ends are known.
        private void stretch(int start, int end) {
            matcher.useTransparentBounds(true).useAnchoringBounds(false).region(start, end);
            if (!matcher.matches()) {
                throw new IllegalStateException(
                        "\"" + matcher.pattern() + "\" matches in one way only");
            }
        }

        int start(int group) {
            return matcher.start(group);
        }

        int end(int group) {
            return matcher.end(group);
        }

        @Nullable String group(int group) {
            return matcher.group(group);
        }

        int groupCount() {
            return matcher.groupCount();
        }
    }
}
