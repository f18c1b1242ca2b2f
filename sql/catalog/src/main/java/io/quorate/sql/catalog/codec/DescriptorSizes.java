package io.quorate.sql.catalog.codec;

import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.SchemaObjects;
import java.util.function.ToIntFunction;

/// Estimates what descriptors take on the heap, from their encoded length.
public final class DescriptorSizes {
    private static final long OBJECT_BYTES = 1 << 10;
    private static final long BYTES_PER_ENCODED_BYTE = 6;

    private DescriptorSizes() {}

    /// Of the objects and comments in `after` that it does not share with `before`.
    public static long added(SchemaObjects before, SchemaObjects after) {
        long bytes = added(before.comments(), after.comments(), String::length);
        for (CatalogKind kind : CatalogKind.ALL) {
            // The temporary schema outlasts its objects, and is not charged.
            if (kind != CatalogKind.SCHEMA) {
                bytes +=
                        added(
                                before.of(kind),
                                after.of(kind),
                                object -> ObjectFormat.encode(object).length());
            }
        }
        return bytes;
    }

    private static <K extends Comparable<K>, V> long added(
            PersistentTreeMap<K, V> before,
            PersistentTreeMap<K, V> after,
            ToIntFunction<V> length) {
        long bytes = 0;
        for (Change<K, V> change : after.changesSince(before)) {
            if (change.after() != null) {
                bytes += OBJECT_BYTES + BYTES_PER_ENCODED_BYTE * length.applyAsInt(change.after());
            }
        }
        return bytes;
    }
}
