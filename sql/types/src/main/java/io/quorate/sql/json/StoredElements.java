package io.quorate.sql.json;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// The elements of a stored array. The first access to one replaces the bytes with one decoded level. Read-only, and
/// safe for several threads.
final class StoredElements extends AbstractList<Json> implements RandomAccess {
    private final int size;

    /// Null once `decoded` is set; that write publishes it.
    private volatile byte @Nullable [] bytes;

    private List<Json> decoded = List.of();

    StoredElements(byte[] bytes, int size) {
        this.bytes = bytes;
        this.size = size;
    }

    byte @Nullable [] bytes() {
        return bytes;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Json get(int index) {
        byte[] stored = bytes;
        if (stored != null) {
            JsonCursor in = new JsonCursor(stored);
            Json[] elements = new Json[in.enter()];
            for (int i = 0; i < elements.length; i++) {
                elements[i] = in.value();
            }
            decoded = List.of(elements);
            bytes = null;
        }
        return decoded.get(index);
    }
}
