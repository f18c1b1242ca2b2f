package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The hash of a partition key. It equals PostgreSQL's on a little-endian machine, because a dump loads each row straight
/// into its partition: Bob Jenkins's lookup3 with a seed. Rows are stored by it, so it never changes.
public final class PartitionHash {
    private static final long SEED = 0x7A5B_2236_7996_DCFDL;
    private static final long COMBINER = 0x49A0_F4DD_15E5_A8E3L;
    private static final int INITIAL = 0x9E37_79B9 + 3_923_095;
    private static final int BLOCK_BYTES = 12;
    private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
    private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

    /// Decimal digits in one digit of a `numeric`.
    private static final int GROUP_DIGITS = 4;

    private static final Set<TypeKind> KINDS =
            Set.of(
                    TypeKind.BOOL,
                    TypeKind.INT2,
                    TypeKind.INT4,
                    TypeKind.INT8,
                    TypeKind.OID,
                    TypeKind.ENUM,
                    TypeKind.DATE,
                    TypeKind.TIME,
                    TypeKind.TIMESTAMP,
                    TypeKind.TIMESTAMPTZ,
                    TypeKind.FLOAT4,
                    TypeKind.FLOAT8,
                    TypeKind.NUMERIC,
                    TypeKind.TEXT,
                    TypeKind.VARCHAR,
                    TypeKind.NAME,
                    TypeKind.BPCHAR,
                    TypeKind.CITEXT,
                    TypeKind.BYTEA,
                    TypeKind.UUID);

    private PartitionHash() {}

    public static boolean supports(SqlType type) {
        return KINDS.contains(type.kind());
    }

    /// NULL adds nothing.
    public static long of(List<SqlType> types, @Nullable Object[] values) {
        long hash = 0;
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value != null) {
                hash ^=
                        of(types.get(i).kind(), value, SEED)
                                + COMBINER
                                + (hash << 54)
                                + (hash >>> 7);
            }
        }
        return hash;
    }

    /// The hash of one value of a [supported][#supports] type.
    public static long of(TypeKind kind, Object value, long seed) {
        return switch (value) {
            case Boolean truth -> ofInt(truth ? 1 : 0, seed);
            case Long number when kind == TypeKind.OID -> ofInt(number.intValue(), seed);
            // Folded so that a value has the same hash in every integer type.
            case Long number ->
                    ofInt(number.intValue() ^ (int) ((number < 0 ? ~number : number) >>> 32), seed);
            case Numeric number ->
                    number.isFinite() ? ofDecimal(number.toBigDecimal(), seed) : seed;
            case Number number ->
                    number.doubleValue() == 0
                            ? seed
                            : ofBytes(
                                    buffer(Long.BYTES)
                                            .putLong(Double.doubleToLongBits(number.doubleValue()))
                                            .array(),
                                    seed);
            case String text when kind == TypeKind.CITEXT ->
                    of(TypeKind.TEXT, StringTypes.foldCase(text), seed);
            case String text ->
                    ofBytes(
                            (kind == TypeKind.BPCHAR ? withoutPadding(text) : text)
                                    .getBytes(StandardCharsets.UTF_8),
                            seed);
            case ByteSlice bytes -> ofBytes(bytes.toByteArray(), seed);
            case UUID id ->
                    ofBytes(
                            ByteBuffer.allocate(2 * Long.BYTES)
                                    .putLong(id.getMostSignificantBits())
                                    .putLong(id.getLeastSignificantBits())
                                    .array(),
                            seed);
            default -> throw Check.unreachable("a hash key has a supported type");
        };
    }

    private static String withoutPadding(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /// Of the significant digits in base 10,000 and the weight of the first, without the sign.
    private static long ofDecimal(BigDecimal number, long seed) {
        if (number.signum() == 0) {
            return seed - 1;
        }
        BigDecimal plain = number.abs().stripTrailingZeros();
        int fractionGroups = Math.ceilDiv(plain.scale(), GROUP_DIGITS);
        String digits = plain.setScale(fractionGroups * GROUP_DIGITS).unscaledValue().toString();
        int groups = Math.ceilDiv(digits.length(), GROUP_DIGITS);

        byte[] array = new byte[groups * Short.BYTES];
        ByteBuffer bytes = ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN);

        for (int end = digits.length() - (groups - 1) * GROUP_DIGITS;
                end <= digits.length();
                end += GROUP_DIGITS) {
            bytes.putShort(
                    Short.parseShort(digits.substring(Math.max(0, end - GROUP_DIGITS), end)));
        }
        return ofBytes(array, seed) ^ (groups - fractionGroups - 1);
    }

    private static long ofInt(int value, long seed) {
        return ofBytes(buffer(Integer.BYTES).putInt(value).array(), seed);
    }

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /// `hashtextextended`; the low half for the seed 0 is `hashtext`.
    public static long ofText(String text, long seed) {
        return ofBytes(text.getBytes(StandardCharsets.UTF_8), seed);
    }

    /// PostgreSQL's hash of any bytes.
    public static long ofBytes(byte[] bytes, long seed) {
        int initial = INITIAL + bytes.length;
        int[] state = {initial + (int) (seed >>> 32), initial + (int) seed, initial};
        if (seed != 0) {
            mix(state);
        }
        int whole = bytes.length - bytes.length % BLOCK_BYTES;
        for (int i = 0; i < bytes.length; i++) {
            int word = i % BLOCK_BYTES / Integer.BYTES;
            // The last block leaves the low byte of its third word empty.
            int place = i % Integer.BYTES + (i >= whole && word == 2 ? 1 : 0);
            state[word] += Byte.toUnsignedInt(bytes[i]) << (Byte.SIZE * place);
            if (i % BLOCK_BYTES == BLOCK_BYTES - 1) {
                mix(state);
            }
        }
        for (int step = 0; step < FINAL_ROTATIONS.length; step++) {
            int from = state[(step + 1) % 3];
            int to = (step + 2) % 3;
            state[to] = (state[to] ^ from) - Integer.rotateLeft(from, FINAL_ROTATIONS[step]);
        }
        return (long) state[1] << 32 | Integer.toUnsignedLong(state[2]);
    }

    private static void mix(int[] state) {
        for (int step = 0; step < MIX_ROTATIONS.length; step++) {
            int to = step % 3;
            int from = (step + 2) % 3;
            state[to] =
                    (state[to] - state[from])
                            ^ Integer.rotateLeft(state[from], MIX_ROTATIONS[step]);
            state[from] += state[(step + 1) % 3];
        }
    }
}
