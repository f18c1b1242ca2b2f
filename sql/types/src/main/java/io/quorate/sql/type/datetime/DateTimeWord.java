package io.quorate.sql.type.datetime;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A word that dates and times know beside the names of time zones.
///
/// @param value the number of a month or weekday, 1 for `pm` and `bc`
record DateTimeWord(Kind kind, int value) {
    enum Kind {
        MONTH,
        WEEKDAY,
        /// `am`, `pm`
        HALF_OF_DAY,
        /// `ad`, `bc`
        ERA,
        /// `dst`: the zone beside it has summer time.
        SUMMER_TIME,
        /// `on`, `at`
        FILLER,
        NOW,
        TODAY,
        TOMORROW,
        YESTERDAY,
        /// Midnight in Greenwich.
        ALLBALLS,
        EPOCH,
        INFINITY,
        MINUS_INFINITY,
        /// What the next number is.
        YEARS,
        MONTHS,
        DAYS,
        HOURS,
        MINUTES,
        SECONDS,
        JULIAN,
        /// The `T` before a time.
        TIME
    }

    /// Further characters are not looked at.
    private static final int LENGTH_MAX = 10;

    private static final Map<String, DateTimeWord> WORDS = words();

    static boolean isKnown(String word) {
        return find(word) != null;
    }

    /// @param word in lower case, with its sign
    static @Nullable DateTimeWord find(String word) {
        return WORDS.get(word.length() > LENGTH_MAX ? word.substring(0, LENGTH_MAX) : word);
    }

    private static Map<String, DateTimeWord> words() {
        Map<String, DateTimeWord> words = new TreeMap<>();
        List<String> months =
                List.of(
                        "january",
                        "february",
                        "march",
                        "april",
                        "may",
                        "june",
                        "july",
                        "august",
                        "september",
                        "october",
                        "november",
                        "december");
        for (String month : months) {
            DateTimeWord word = new DateTimeWord(Kind.MONTH, months.indexOf(month) + 1);
            words.put(month, word);
            words.put(month.substring(0, 3), word);
        }
        words.put("sept", new DateTimeWord(Kind.MONTH, 9));
        put(words, Kind.WEEKDAY, "sun", "sunday", "mon", "monday", "tue", "tues", "tuesday");
        put(words, Kind.WEEKDAY, "wed", "wednesday", "weds", "thu", "thur", "thurs", "thursday");
        put(words, Kind.WEEKDAY, "fri", "friday", "sat", "saturday");
        put(words, Kind.HALF_OF_DAY, "am");
        words.put("pm", new DateTimeWord(Kind.HALF_OF_DAY, 1));
        put(words, Kind.ERA, "ad");
        words.put("bc", new DateTimeWord(Kind.ERA, 1));
        put(words, Kind.SUMMER_TIME, "dst");
        put(words, Kind.FILLER, "on", "at");
        put(words, Kind.NOW, "now");
        put(words, Kind.TODAY, "today");
        put(words, Kind.TOMORROW, "tomorrow");
        put(words, Kind.YESTERDAY, "yesterday");
        put(words, Kind.ALLBALLS, "allballs");
        put(words, Kind.EPOCH, "epoch");
        put(words, Kind.INFINITY, "infinity");
        put(words, Kind.MINUS_INFINITY, "-infinity");
        put(words, Kind.YEARS, "y");
        put(words, Kind.MONTHS, "m");
        put(words, Kind.DAYS, "d");
        put(words, Kind.HOURS, "h");
        put(words, Kind.MINUTES, "mm");
        put(words, Kind.SECONDS, "s");
        put(words, Kind.JULIAN, "j", "jd", "julian");
        put(words, Kind.TIME, "t");
        return words;
    }

    private static void put(Map<String, DateTimeWord> words, Kind kind, String... all) {
        for (String word : all) {
            words.put(word, new DateTimeWord(kind, 0));
        }
    }
}
