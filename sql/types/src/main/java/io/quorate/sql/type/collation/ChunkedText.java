package io.quorate.sql.type.collation;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;

/// Collects a text of unknown length, within the limits on values and statement memory.
final class ChunkedText {
    private final List<String> chunks = new ArrayList<>();
    private long length;

    void add(String chunk) {
        length += chunk.length();
        ValueSize.check(length);
        Cancellation.check();
        chunks.add(chunk);
    }

    String join() {
        ValueSize.count(2 * Character.BYTES * length);
        return String.join("", chunks);
    }
}
