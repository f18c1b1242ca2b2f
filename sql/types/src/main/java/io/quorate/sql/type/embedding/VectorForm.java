package io.quorate.sql.type.embedding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueForm;
import java.util.Arrays;

/// The forms of `vector` or of `halfvec`. Values sort element by element, and then by length.
public final class VectorForm extends ValueForm<DenseVector> {
    /// Sorts before the key of every finite float.
    private static final int KEY_END = 0;

    private final SqlType type;

    public VectorForm(SqlType type) {
        this.type = type;
    }

    @Override
    public DenseVector parse(String text) {
        return VectorText.parse(type, text);
    }

    @Override
    public String format(DenseVector value) {
        return VectorText.format(value);
    }

    @Override
    public DenseVector fit(DenseVector value, int typmod) {
        return value.requireDimensions(typmod);
    }

    /// Writes the number of dimensions, two zero bytes, and the elements.
    @Override
    public void write(DenseVector value, ByteWriter out) {
        out.putShort(value.dimensions());
        out.putShort(0);
        for (float element : value.elements()) {
            if (DenseVector.isHalf(type)) {
                out.putShort(Short.toUnsignedInt(Float.floatToFloat16(element)));
            } else {
                out.putInt(Float.floatToRawIntBits(element));
            }
        }
    }

    @Override
    public DenseVector read(ByteReader in) {
        return DenseVector.of(type, readElements(in));
    }

    @Override
    public DenseVector readStored(ByteReader in) {
        return new DenseVector(type, readElements(in));
    }

    private float[] readElements(ByteReader in) {
        int dimensions = (short) in.getShort();
        int unused = (short) in.getShort();
        DenseVector.checkDimensions(type, dimensions);
        if (unused != 0) {
            throw DenseVector.invalid("expected unused to be 0, not " + unused);
        }
        float[] elements = new float[dimensions];
        if (DenseVector.isHalf(type)) {
            short[] halves = new short[dimensions];
            in.getRaw(Short.BYTES * dimensions).asByteBuffer().asShortBuffer().get(halves);
            for (int i = 0; i < dimensions; i++) {
                elements[i] = Float.float16ToFloat(halves[i]);
            }
        } else {
            in.getRaw(Float.BYTES * dimensions).asByteBuffer().asFloatBuffer().get(elements);
        }
        return elements;
    }

    /// A key lacks the sign of a zero.
    @Override
    public boolean hasExactKeys() {
        return false;
    }

    @Override
    public void writeKey(DenseVector value, ByteWriter out) {
        for (float element : value.elements()) {
            int bits = element == 0 ? 0 : Float.floatToRawIntBits(element);
            out.putInt(bits < 0 ? ~bits : bits | Integer.MIN_VALUE);
        }
        out.putInt(KEY_END);
    }

    @Override
    public DenseVector readKey(ByteReader in) {
        float[] elements = new float[in.remaining() / Integer.BYTES];
        int count = 0;
        for (int key = in.getInt(); key != KEY_END; key = in.getInt()) {
            elements[count++] = Float.intBitsToFloat(key < 0 ? key & Integer.MAX_VALUE : ~key);
        }
        return new DenseVector(type, Arrays.copyOf(elements, count));
    }

    @Override
    public int compare(DenseVector left, DenseVector right) {
        float[] a = left.elements();
        float[] b = right.elements();
        for (int i = 0; i < Math.min(a.length, b.length); i++) {
            if (a[i] != b[i]) {
                return a[i] < b[i] ? -1 : 1;
            }
        }
        return Integer.compare(a.length, b.length);
    }
}
