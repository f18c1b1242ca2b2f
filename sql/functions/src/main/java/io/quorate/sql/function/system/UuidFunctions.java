package io.quorate.sql.function.system;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.datetime.DateTimeArithmetic;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.datetime.Interval;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The UUID functions of PostgreSQL 18 and of the extension `uuid-ossp`, after RFC 9562.
public final class UuidFunctions {
    /// From 1582-10-15 to 2000-01-01, in the 100 ns ticks of version 1.
    private static final long EPOCH_TICKS = 131_659_776_000_000_000L;

    private static final long TICKS_PER_MICRO = 10;
    private static final long MULTICAST_BIT = 1L << 40;

    /// From 1970-01-01 to 2000-01-01.
    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private static final int RFC_VARIANT = 2;

    private UuidFunctions() {}

    public static void register(Registry registry) {
        registry.function("uuid_generate_v1", (c, a) -> ofTime(c));
        registry.function("uuid_generate_v3", (c, a) -> ofName(3, "MD5", a));
        registry.function("uuid_generate_v5", (c, a) -> ofName(5, "SHA-1", a));
        registry.function("uuid_nil", (c, a) -> new UUID(0, 0));
        registry.function("uuid_ns_dns", (c, a) -> namespace(0));
        registry.function("uuid_ns_url", (c, a) -> namespace(1));
        registry.function("uuid_ns_oid", (c, a) -> namespace(2));
        registry.function("uuid_ns_x500", (c, a) -> namespace(4));
        registry.function("uuidv7", (c, a) -> ordered(c, a.length == 0 ? null : (Interval) a[0]));
        registry.function(
                "uuid_extract_version",
                (c, a) ->
                        a[0] instanceof UUID id && id.variant() == RFC_VARIANT
                                ? (Object) (long) id.version()
                                : null);
        registry.function(
                "uuid_extract_timestamp",
                (c, a) ->
                        a[0] instanceof UUID id && id.variant() == RFC_VARIANT
                                ? microsOf(id)
                                : null);
    }

    /// Version 7: 48 bits of milliseconds, a counter of 12 bits, and 62 random bits.
    private static UUID ordered(CallContext context, @Nullable Interval shift) {
        long tick = context.nextClockTick();
        long micros = (tick >> 12) * 1000;
        if (shift != null) {
            micros = DateTimeArithmetic.addZoned(micros, shift, context.format().zone());
        }
        long millis = Math.floorDiv(micros, 1000) + EPOCH_MILLIS;
        if (millis >>> 48 != 0) {
            throw new QuorateException(
                    ErrorCode.DATETIME_FIELD_OVERFLOW, "timestamp out of range for UUID version 7");
        }
        return marked(7, millis << 16 | (tick & 0xfff), randomBits(context));
    }

    private static @Nullable Long microsOf(UUID id) {
        return switch (id.version()) {
            case 1 -> Math.floorDiv(id.timestamp() - EPOCH_TICKS, TICKS_PER_MICRO);
            case 7 -> ((id.getMostSignificantBits() >>> 16) - EPOCH_MILLIS) * 1000;
            default -> null;
        };
    }

    private static long randomBits(CallContext context) {
        byte[] bits = new byte[Long.BYTES];
        context.random().nextSecret(bits);
        return new ByteReader(ByteSlice.wrap(bits)).getLong();
    }

    private static UUID namespace(int number) {
        return UUID.fromString("6ba7b81" + number + "-9dad-11d1-80b4-00c04fd430c8");
    }

    /// The clock sequence and the node are random each time, so no state is needed for uniqueness. The
    /// multicast bit says that the node is not a MAC address.
    private static UUID ofTime(CallContext context) {
        long ticks = EPOCH_TICKS + context.clockMicros() * TICKS_PER_MICRO;

        long high = ticks << 32 | (ticks >>> 32 & 0xffff) << 16 | (ticks >>> 48 & 0x0fff);
        return marked(1, high, randomBits(context) | MULTICAST_BIT);
    }

    private static UUID ofName(int version, String algorithm, @Nullable Object[] arguments) {
        UUID namespace = (UUID) Check.present(arguments[0], "the function is strict");
        ByteWriter input = new ByteWriter();
        input.putLong(namespace.getMostSignificantBits());
        input.putLong(namespace.getLeastSignificantBits());
        input.putRaw(ByteSlice.utf8(String.valueOf(arguments[1])));
        try {
            ByteReader hash =
                    new ByteReader(
                            ByteSlice.wrap(
                                    MessageDigest.getInstance(algorithm)
                                            .digest(input.toSlice().toByteArray())));
            return marked(version, hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has " + algorithm, missing);
        }
    }

    private static UUID marked(long version, long high, long low) {
        return new UUID((high & ~0xf000L) | version << 12, (low & ~(3L << 62)) | 1L << 63);
    }
}
