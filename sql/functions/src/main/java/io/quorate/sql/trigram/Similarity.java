package io.quorate.sql.trigram;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.function.CallContext;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The measures of `pg_trgm`. Each is the number of trigrams that two sets share, divided by the size of their union.
public enum Similarity {
    /// Of two whole texts.
    WHOLE("similarity", "0.3"),
    /// Of a text and the best extent of trigrams in another.
    WORD("word_similarity", "0.6"),
    /// Likewise, for extents of whole words.
    STRICT_WORD("strict_word_similarity", "0.5");

    private final String function;
    private final String setting;
    private final String defaultThreshold;

    Similarity(String function, String defaultThreshold) {
        this.function = function;
        this.setting = "pg_trgm." + function + "_threshold";
        this.defaultThreshold = defaultThreshold;
    }

    public String function() {
        return function;
    }

    /// The name of the setting that holds the threshold of its operators.
    public String setting() {
        return setting;
    }

    public String defaultThreshold() {
        return defaultThreshold;
    }

    /// @param context null for the default
    public double threshold(@Nullable CallContext context) {
        String value = context == null ? null : context.setting(setting);
        return Double.parseDouble(value == null ? defaultThreshold : value);
    }

    public float of(String wanted, String text) {
        int[] set = Trigrams.of(wanted).distinct();
        return this == WHOLE
                ? ofSets(set, Trigrams.of(text).distinct())
                : ofBestExtent(set, Trigrams.of(text));
    }

    /// How many of so many distinct trigrams a text must have to reach the threshold by any measure. More than `count` if
    /// no text can.
    public static int sharedMin(int count, double threshold) {
        int shared = 0;
        while (shared <= count && ratio(shared, count, shared) < threshold) {
            shared++;
        }
        return shared;
    }

    private static float ratio(int shared, int left, int right) {
        return shared == 0 ? 0 : (float) shared / (float) (left + right - shared);
    }

    private static float ofSets(int[] left, int[] right) {
        int shared = 0;
        for (int trigram : left) {
            shared += Arrays.binarySearch(right, trigram) >= 0 ? 1 : 0;
        }
        return ratio(shared, left.length, right.length);
    }

    /// PostgreSQL does not try every extent, and its results show that: an extent starts no earlier than the best one
    /// that ended before it. Of equally good starts the earliest counts.
    private float ofBestExtent(int[] wanted, Trigrams text) {
        boolean isStrict = this == STRICT_WORD;
        boolean[] isWanted = new boolean[text.size()];
        for (int i = 0; i < isWanted.length; i++) {
            isWanted[i] = Arrays.binarySearch(wanted, text.get(i)) >= 0;
        }
        int[] repeats = nextOccurrences(text);
        float best = 0;
        int earliest = 0;
        for (int end = 0; end < isWanted.length; end++) {
            if (!(isStrict ? text.endsWord(end) : isWanted[end])) {
                continue;
            }
            float bestHere = 0;
            int bestStart = earliest;
            int distinct = 0;
            int shared = 0;
            for (int start = end; start >= earliest; start--) {
                if (repeats[start] > end) {
                    distinct++;
                    shared += isWanted[start] ? 1 : 0;
                }
                float score = ratio(shared, wanted.length, distinct);
                if (score >= bestHere && (!isStrict || text.startsWord(start))) {
                    bestHere = score;
                    bestStart = start;
                }
            }
            Cancellation.step();
            earliest = bestStart;
            best = Math.max(best, bestHere);
        }
        return best;
    }

    /// For each position, the next one with the same trigram, or the size of the text.
    private static int[] nextOccurrences(Trigrams text) {
        long[] sorted = new long[text.size()];
        Arrays.setAll(sorted, i -> (long) text.get(i) << Integer.SIZE | i);
        Arrays.sort(sorted);
        int[] next = new int[sorted.length];
        for (int i = 0; i < sorted.length; i++) {
            boolean repeats =
                    i + 1 < sorted.length
                            && sorted[i] >> Integer.SIZE == sorted[i + 1] >> Integer.SIZE;
            next[(int) sorted[i]] = repeats ? (int) sorted[i + 1] : sorted.length;
        }
        return next;
    }
}
