package io.quorate.sql.session.cron;

import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The times at which a job runs. All times are seconds since 1970, and calendars are in UTC.
sealed interface CronSchedule {
    /// A text of this length is no schedule.
    int LENGTH_LIMIT = 1_000;

    /// Whether a run may start now, if the times up to `claimedSecond` are used up.
    boolean isDue(long claimedSecond, long nowSecond);

    /// Returns null for an invalid text.
    static @Nullable CronSchedule parse(String text) {
        if (text.length() >= LENGTH_LIMIT) {
            return null;
        }
        CronSchedule interval = EverySeconds.from(text);
        return interval != null ? interval : Crontab.from(text.strip());
    }

    /// Counts from the start of the last run.
    record EverySeconds(int seconds) implements CronSchedule {
        private static final Pattern FORM =
                Pattern.compile("(?i)\\s*0*([1-5]\\d|[1-9])\\s*seconds?\\s*");

        static @Nullable EverySeconds from(String text) {
            Matcher form = FORM.matcher(text);
            return form.matches() ? new EverySeconds(Integer.parseInt(form.group(1))) : null;
        }

        @Override
        public boolean isDue(long claimedSecond, long nowSecond) {
            return nowSecond - claimedSecond >= seconds;
        }
    }

    /// The five fields of a crontab, each with a bit for every value that it allows.
    ///
    /// @param needsBothDays false if a day has to match only one of `days` and `weekdays`
    record Crontab(
            long minutes, long hours, long days, long months, long weekdays, boolean needsBothDays)
            implements CronSchedule {
        /// A time that is this long past is skipped.
        private static final long LATE_SECONDS_MAX = 3_600;

        private static final long INVALID = -1;
        private static final Pattern BLANKS = Pattern.compile("\\s+");
        private static final Pattern RANGE =
                Pattern.compile("(\\w+)|(?:\\*|(\\w+)-(\\w+))(?:/(\\d{1,9}))?");
        private static final List<String> MONTHS =
                List.of("jan feb mar apr may jun jul aug sep oct nov dec".split(" ", -1));
        private static final List<String> WEEKDAYS =
                List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
        private static final Map<String, String> SHORTHANDS =
                Map.of(
                        "@yearly", "0 0 1 1 *",
                        "@annually", "0 0 1 1 *",
                        "@monthly", "0 0 1 * *",
                        "@weekly", "0 0 * * 0",
                        "@daily", "0 0 * * *",
                        "@midnight", "0 0 * * *",
                        "@hourly", "0 * * * *");

        /// As in pg_cron, text after the last field is a comment.
        static @Nullable Crontab from(String text) {
            String[] fields =
                    BLANKS.split(SHORTHANDS.getOrDefault(BLANKS.split(text, 2)[0], text), 6);
            if (fields.length < 5) {
                return null;
            }
            long minutes = field(fields[0], 0, 59, List.of());
            long hours = field(fields[1], 0, 23, List.of());
            long days = field(fields[2], 1, 31, List.of());
            long months = field(fields[3], 1, 12, MONTHS);
            long weekdays = field(fields[4], 0, 7, WEEKDAYS);
            if ((minutes | hours | days | months | weekdays) == INVALID) {
                return null;
            }
            // Sunday is both 0 and 7.
            return new Crontab(
                    minutes,
                    hours,
                    days,
                    months,
                    weekdays | ((weekdays & 1) << 7),
                    fields[2].startsWith("*") || fields[4].startsWith("*"));
        }

        private static long field(String text, int low, int high, List<String> names) {
            long bits = 0;
            for (String part : text.split(",", -1)) {
                Matcher range = RANGE.matcher(part);
                if (!range.matches()) {
                    return INVALID;
                }
                String single = range.group(1);
                String from = single != null ? single : range.group(2);
                String to = single != null ? single : range.group(3);
                int first = from == null ? low : number(from, low, names);
                int last = to == null ? high : number(to, low, names);
                int step = range.group(4) == null ? 1 : Integer.parseInt(range.group(4));
                if (Math.min(first, last) < low || Math.max(first, last) > high || step == 0) {
                    return INVALID;
                }
                for (int value = first; value <= last; value += step) {
                    bits |= 1L << value;
                }
            }
            return bits;
        }

        /// Returns a number below `low` for a word that is neither a number nor a name.
        private static int number(String word, int low, List<String> names) {
            return word.matches("\\d{1,9}")
                    ? Integer.parseInt(word)
                    : low + names.indexOf(word.toLowerCase(Locale.ROOT));
        }

        @Override
        public boolean isDue(long claimedSecond, long nowSecond) {
            long afterSecond = Math.max(claimedSecond, nowSecond - LATE_SECONDS_MAX);
            for (long minute = nowSecond / 60; minute * 60 > afterSecond; minute--) {
                if (has(minutes, minute % 60)
                        && has(hours, minute / 60 % 24)
                        && matches(LocalDate.ofEpochDay(minute / (24 * 60)))) {
                    return true;
                }
            }
            return false;
        }

        private boolean matches(LocalDate date) {
            boolean isDay = has(days, date.getDayOfMonth());
            boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue());
            return has(months, date.getMonthValue())
                    && (needsBothDays ? isDay && isWeekday : isDay || isWeekday);
        }

        private static boolean has(long bits, long value) {
            return ((bits >>> value) & 1) != 0;
        }
    }
}
