package io.quorate.sql.session.copy;

import io.quorate.common.memory.StatementMemory;

/// Accounts for the row that COPY is reading or writing.
public final class CopyRowSize {
    /// A growing buffer, the line as bytes and as text, its fields and their values.
    private static final int COPIES = 6;

    private CopyRowSize() {}

    /// Throws 53200 or 54000 if there is no memory for a row of that length.
    public static void count(long bytes) {
        StatementMemory.need(COPIES * bytes);
    }

    /// As [#count] for a line of output, which never exists as fields or as text.
    static void countEncoded(long bytes) {
        StatementMemory.need((COPIES - 2) * bytes);
    }
}
