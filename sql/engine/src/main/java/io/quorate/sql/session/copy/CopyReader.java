package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;

/// Takes the data of COPY FROM as it comes, and gives each row on as soon as it is complete.
public sealed interface CopyReader permits CopyDecoder, BinaryCopyDecoder {
    /// Takes a piece, cut anywhere.
    void data(ByteSlice piece);

    /// There is no more; 22P04 where something is missing.
    void finish();

    /// The line, or in binary the row, that is being given, from 1.
    long lineNumber();
}
