package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.sql.type.encoding.ValueEncoding;

/// The values of a vector index's entries and queue records: a version byte, then the vector as a
/// row stores it.
public final class VectorEntries {
    private static final int VERSION = 1;

    /// The queue record of a deleted entry.
    public static final ByteSlice DELETED = ByteSlice.of(VERSION);

    private VectorEntries() {}

    public static VectorClasses.Ordering orderingOf(IndexDescriptor index) {
        return VectorClasses.orderingOf(attributeOf(index).operatorClass());
    }

    public static IndexAttribute.Vector attributeOf(IndexDescriptor index) {
        return Check.present(index.attribute(IndexAttribute.Vector.class), "it is a vector index");
    }

    /// Whether a vector has a distance to others. A zero vector has no cosine distance.
    public static boolean hasDistance(Distance distance, Object vector) {
        return distance != Distance.COSINE || ((DenseVector) vector).norm() > 0;
    }

    public static int dimensionsOf(Object vector) {
        return vector instanceof BitString bits
                ? bits.length()
                : ((DenseVector) vector).dimensions();
    }

    static ByteSlice encode(SqlType type, Object vector) {
        if (dimensionsOf(vector) != type.typmod()) {
            throw new QuorateException(
                    ErrorCode.DATA_EXCEPTION,
                    "expected %d dimensions, not %d"
                            .formatted(type.typmod(), dimensionsOf(vector)));
        }
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        ValueEncoding.encode(type, vector, out);
        return out.toSlice();
    }

    public static Object decode(SqlType type, ByteSlice value) {
        if (value.isEmpty() || value.get(0) != VERSION) {
            throw new CorruptBytes("an entry of a vector index has an unknown version");
        }
        return ValueEncoding.decode(type, value.slice(1));
    }
}
