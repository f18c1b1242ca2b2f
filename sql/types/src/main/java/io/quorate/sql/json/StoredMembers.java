package io.quorate.sql.json;

import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The members of a stored object. The first lookups search its bytes. Iteration or many lookups replace the bytes
/// with one decoded level. Read-only, and safe for several threads.
final class StoredMembers extends AbstractMap<String, Json> {
    /// Decoding costs about as much as this many searches.
    private static final int SEARCHES_MAX = 12;

    private final int size;

    /// Null once `decoded` is set; that write publishes it.
    private volatile byte @Nullable [] bytes;

    private Map<String, Json> decoded = Map.of();

    /// A lost update only delays decoding.
    private int searches;

    StoredMembers(byte[] bytes, int size) {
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
    public @Nullable Json get(@Nullable Object key) {
        byte[] stored = bytes;
        return stored != null && key instanceof String name && searches++ < SEARCHES_MAX
                ? new JsonCursor(stored).member(name.getBytes(StandardCharsets.UTF_8))
                : decoded().get(key);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Map.Entry<String, Json>> entrySet() {
        return decoded().entrySet();
    }

    private Map<String, Json> decoded() {
        byte[] stored = bytes;
        if (stored != null) {
            JsonCursor in = new JsonCursor(stored);
            Map<String, Json> members = LinkedHashMap.newLinkedHashMap(size);
            for (int left = in.enter(); left > 0; left--) {
                members.put(in.string(), in.value());
            }
            decoded = Collections.unmodifiableMap(members);
            bytes = null;
        }
        return decoded;
    }
}
