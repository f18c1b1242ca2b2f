package io.quorate.sql.type.collation;

import com.ibm.icu.text.Normalizer2;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.text.Normalizer;

/// Unicode normalization, which can make a text 18 times as long. A long text is normalized in chunks, so that the result
/// is counted while it grows and the work can be cancelled.
public final class Normalization {
    private static final int CHUNK_LENGTH = 4_096;

    /// A run of combining marks cannot be split, and sorting it takes quadratic time.
    private static final int MARKS_MAX = 30_000;

    private Normalization() {}

    public static String normalize(String text, Normalizer.Form form) {
        if (isNormalized(text, form)) {
            return text;
        }
        ChunkedText out = new ChunkedText();
        for (int from = 0; from < text.length(); ) {
            int to = chunkEnd(text, from);
            out.add(Normalizer.normalize(text.substring(from, to), form));
            from = to;
        }
        return out.join();
    }

    public static boolean isNormalized(String text, Normalizer.Form form) {
        for (int from = 0; from < text.length(); ) {
            Cancellation.check();
            int to = chunkEnd(text, from);
            if (!Normalizer.isNormalized(text.substring(from, to), form)) {
                return false;
            }
            from = to;
        }
        return true;
    }

    /// Finds a position across which no form composes or reorders characters.
    private static int chunkEnd(String text, int from) {
        for (int end = from + CHUNK_LENGTH; end < text.length(); end++) {
            if (!Character.isLowSurrogate(text.charAt(end))
                    && Normalizer2.getNFKCInstance().hasBoundaryBefore(text.codePointAt(end))) {
                return end;
            }
            if (end - from > CHUNK_LENGTH + MARKS_MAX) {
                throw new QuorateException(
                        ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                        "cannot normalize a text with more than "
                                + MARKS_MAX
                                + " combining marks in a row");
            }
        }
        return text.length();
    }
}
