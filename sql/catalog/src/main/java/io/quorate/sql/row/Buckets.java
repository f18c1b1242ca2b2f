package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The buckets of hash-sharded indexes. A key has its bucket between the index's prefix and the columns, encoded as a
/// `smallint`, so regions can decode it as one more key column.
///
/// The bucket is a hash of the encoded columns. Values that an index takes for equal have equal encodings, and so share a
/// bucket. The hash is part of the storage format.
///
/// A row's *reference* is its key without prefix and bucket. References sort as primary keys do, sharded or not.
public final class Buckets {
    public static final int COUNT_MIN = 2;
    public static final int COUNT_MAX = 256;

    static final SqlType TYPE = SqlType.INT2;

    /// Bytes before the columns of a sharded index.
    public static final int PREFIX_BYTES = Keys.INDEX_PREFIX_BYTES + 1 + Short.BYTES;

    /// Orders the keys of one sharded index by their columns.
    public static final Comparator<ByteSlice> BY_COLUMNS =
            Comparator.comparing(key -> key.slice(Math.min(PREFIX_BYTES, key.length())));

    private Buckets() {}

    /// What the keys of each bucket begin with, ascending. An index that is not sharded has one prefix.
    public static List<ByteSlice> prefixesOf(TableDescriptor table, IndexDescriptor index) {
        if (index.hashBuckets() == 0) {
            return List.of(begin(table, index).toSlice());
        }
        List<ByteSlice> prefixes = new ArrayList<>(index.hashBuckets());
        for (long bucket = 0; bucket < index.hashBuckets(); bucket++) {
            ByteWriter out = Keys.indexPrefix(table, index);
            KeyEncoding.encode(TYPE, bucket, out);
            prefixes.add(out.toSlice());
        }
        return prefixes;
    }

    /// The key for the encoded values of all columns of an index.
    public static ByteSlice keyOf(TableDescriptor table, IndexDescriptor index, ByteSlice columns) {
        ByteWriter out = begin(table, index);
        out.putRaw(columns);
        assign(index, out);
        return out.toSlice();
    }

    /// What follows the prefix and the bucket in a key of an index.
    public static ByteSlice columnsOf(IndexDescriptor index, ByteSlice key) {
        return key.slice(columnsOffset(index));
    }

    /// Whether two keys of a sharded index lie in one bucket.
    public static boolean isSameBucket(ByteSlice one, ByteSlice other) {
        return other.startsWith(one.slice(0, PREFIX_BYTES));
    }

    /// The types of the key parts before the columns of an index.
    public static List<SqlType> typesOf(IndexDescriptor index) {
        return index.hashBuckets() == 0 ? List.of() : List.of(TYPE);
    }

    static int columnsOffset(IndexDescriptor index) {
        return index.hashBuckets() == 0 ? Keys.INDEX_PREFIX_BYTES : PREFIX_BYTES;
    }

    /// A writer that is ready for the columns of a key. [#assign] must follow them.
    static ByteWriter begin(TableDescriptor table, IndexDescriptor index) {
        ByteWriter out = Keys.indexPrefix(table, index);
        if (index.hashBuckets() > 0) {
            KeyEncoding.encode(TYPE, 0L, out);
        }
        return out;
    }

    /// Sets the bucket of a key whose columns have been written. Of a hidden row id only the timestamp counts, so that the rows
    /// of one transaction stay together.
    static void assign(IndexDescriptor index, ByteWriter key) {
        int buckets = index.hashBuckets();
        if (buckets == 0) {
            return;
        }
        int end =
                index.columnIds().isEmpty()
                        ? Math.min(key.length(), PREFIX_BYTES + Long.BYTES)
                        : key.length();
        byte[] bytes = key.backingArray();
        bytes[PREFIX_BYTES - 1] =
                (byte) Long.remainderUnsigned(hash(bytes, PREFIX_BYTES, end), buckets);
    }

    /// 64-bit FNV-1a, then the finalizer of MurmurHash3: the low bits of FNV-1a ignore the high bits of each byte.
    private static long hash(byte[] bytes, int from, int to) {
        long hash = 0xcbf2_9ce4_8422_2325L;
        for (int i = from; i < to; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * 0x100_0000_01b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51_afd7_ed55_8ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ce_b9fe_1a85_ec53L;
        return hash ^ (hash >>> 33);
    }
}
