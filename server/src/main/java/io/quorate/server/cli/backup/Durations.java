package io.quorate.server.cli.backup;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the durations in the options of backups: minutes, hours or days.
final class Durations {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,5})(m|h|d)");

    private Durations() {}

    static Duration zeroOrMore(String option, String text) {
        return text.equals("0") ? Duration.ZERO : parse(text, option + " is 0 or a duration");
    }

    static Duration positive(String option, String text) {
        Duration duration = parse(text, option + " is a duration");
        if (duration.isZero()) {
            throw new IllegalArgumentException(option + " is at least 1m");
        }
        return duration;
    }

    private static Duration parse(String text, String expectation) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(expectation + " like 90m, 25h or 2d, not " + text);
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }
}
