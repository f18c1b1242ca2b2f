package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The sending end of COPY TO STDOUT.
public interface CopyOutSource {
    int columnCount();

    boolean binary();

    /// The next piece, one row or header each; null after the last.
    @Nullable ByteSlice next();

    /// Passes pieces to the sink for as long as it returns true. Returns false after the last piece.
    default boolean nextWhile(Predicate<ByteSlice> sink) {
        for (ByteSlice piece = next(); piece != null; piece = next()) {
            if (!sink.test(piece)) {
                return true;
            }
        }
        return false;
    }

    /// The command tag, once `next` gave null.
    String tag();
}
