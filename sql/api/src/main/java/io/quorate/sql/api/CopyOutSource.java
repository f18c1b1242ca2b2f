package io.quorate.sql.api;

import io.quorate.common.codec.PiecedBytes;
import java.util.function.Predicate;

/// The sending end of COPY TO STDOUT.
public interface CopyOutSource {
    int columnCount();

    boolean binary();

    /// Passes pieces, one row or header each, to the sink for as long as it returns true. Returns
    /// false after the last piece. The buffer that holds a piece is reused for the next one.
    boolean nextWhile(Predicate<PiecedBytes> sink);

    /// The command tag, after the last piece.
    String tag();
}
