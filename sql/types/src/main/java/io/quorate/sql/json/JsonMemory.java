package io.quorate.sql.json;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;

/// Counts a document or its text while it grows.
final class JsonMemory {
    // Heap bytes of the parts of a tree, without the characters of strings and keys.
    static final long SCALAR = 56;
    static final long ARRAY = 80;
    static final long ELEMENT = 6;
    static final long OBJECT = 160;
    static final long MEMBER = 88;

    private JsonMemory() {}

    /// Throws 53200 or 54000 if the statement has no memory for so many bytes, and 57014 after a cancel.
    static void count(long bytes) {
        if (bytes >= StatementMemory.LARGE_BYTES) {
            StatementMemory.need(bytes);
            Cancellation.step();
        }
    }
}
