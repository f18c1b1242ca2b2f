package io.quorate.common.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteSliceTest {
    private final Random random = new Random(1);

    @Test
    void comparesAsUnsignedBytesAtAnyLengthAndOffset() {
        for (int round = 0; round < 20_000; round++) {
            byte[] one = new byte[random.nextInt(80)];
            random.nextBytes(one);
            byte[] other =
                    Arrays.copyOf(one, random.nextBoolean() ? one.length : random.nextInt(80));
            for (int changes = random.nextInt(3); changes > 0 && other.length > 0; changes--) {
                other[random.nextInt(other.length)] = (byte) random.nextInt();
            }
            ByteSlice left = amidOtherBytes(one);
            ByteSlice right = amidOtherBytes(other);
            assertThat(Integer.signum(left.compareTo(right)))
                    .isEqualTo(Integer.signum(Arrays.compareUnsigned(one, other)));
            assertThat(left.equals(right)).isEqualTo(Arrays.equals(one, other));
            int mismatch = Arrays.mismatch(one, other);
            assertThat(left.startsWith(right)).isEqualTo(mismatch < 0 || mismatch == other.length);
        }
    }

    @Test
    void readsALongOnlyInsideTheSlice() {
        ByteSlice slice = amidOtherBytes(new byte[] {9, -1, 2, 3, 4, 5, 6, 7, 8});
        assertThat(slice.getLong(1)).isEqualTo(0xff02_0304_0506_0708L);
        assertThatThrownBy(() -> slice.getLong(2)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void aWriterOfThePredictedSizeDoesNotGrow() {
        for (int bits = 0; bits < Long.SIZE; bits++) {
            for (long value : new long[] {(1L << bits) - 1, 1L << bits}) {
                ByteWriter out = new ByteWriter(Long.BYTES + ByteWriter.varLongBytes(value));
                byte[] array = out.backingArray();
                out.putLong(value);
                out.putVarLong(value);
                assertThat(out.backingArray()).isSameAs(array).hasSize(out.length());
                ByteReader in = new ByteReader(out.intoSlice());
                assertThat(in.getLong()).isEqualTo(value);
                assertThat(in.getVarLong()).isEqualTo(value);
            }
        }
    }

    private ByteSlice amidOtherBytes(byte[] bytes) {
        int offset = random.nextInt(9);
        byte[] array = new byte[offset + bytes.length + Long.BYTES];
        random.nextBytes(array);
        System.arraycopy(bytes, 0, array, offset, bytes.length);
        return ByteSlice.wrap(array, offset, bytes.length);
    }
}
