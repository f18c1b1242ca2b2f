package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.PiecedBytes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The sending end of COPY TO STDOUT.
public interface CopyOutSource {
    int columnCount();

    boolean binary();

    /// The next piece, one row or header each; null after the last.
    @Nullable ByteSlice next();

    /// Passes pieces to the sink for as long as it returns true. Returns false after the last piece. The buffer
    /// that holds a piece is reused for the next one.
    boolean nextWhile(Predicate<PiecedBytes> sink);

    /// The command tag, once `next` gave null.
    String tag();
}
