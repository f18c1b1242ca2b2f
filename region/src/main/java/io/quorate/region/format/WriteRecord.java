package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a finished transaction did to a key. It stands at the commit timestamp, a ROLLBACK at the
/// transaction's start timestamp; the oracle's timestamps are even and used once, those that regions
/// compute are odd. So only transactions with compatible locks can want the same place, and they share a record.
///
/// @param protectedRollback of a ROLLBACK: it must outlive everything else that is known of the
///     transaction, because a resolver's verdict rests on it. Of a PUT: see [#keptApart]
/// @param shortValue what a PUT wrote, if it is short enough; otherwise null, and the value stands in
///     DEFAULT. Of a LOCK: its receipt, if it has one
/// @param mode in which the key was locked; the strongest, where there are sharers
/// @param sharers the start timestamps of others that committed a mere lock at the same timestamp
/// @param lastChange of a LOCK: the key has no PUT or DELETE between that timestamp and this record, and never will,
///     so readers skip there; null if that is not known
public record WriteRecord(
        Kind kind,
        Timestamp start,
        boolean protectedRollback,
        @Nullable ByteSlice shortValue,
        RowLock mode,
        List<Timestamp> sharers,
        @Nullable Timestamp lastChange) {
    private static final Codec<RowLock> MODES = Codecs.of(RowLock.class);

    /// Has the usual mode of its kind, no sharers and no last change.
    private static final int VERSION_PLAIN = 1;

    private static final int VERSION = 2;

    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int LOCK = 3;
    private static final int ROLLBACK = 4;

    private static final int START_OFFSET = 2;

    /// The position of the short value, after version, kind, start and protection.
    private static final int VALUE_OFFSET = 11;

    /// What was done.
    public enum Kind {
        PUT,
        DELETE,
        /// The key was locked and not changed.
        LOCK,
        ROLLBACK
    }

    public WriteRecord(
            Kind kind, Timestamp start, boolean protectedRollback, @Nullable ByteSlice shortValue) {
        this(kind, start, protectedRollback, shortValue, usualMode(kind), List.of(), null);
    }

    private static RowLock usualMode(Kind kind) {
        return kind == Kind.PUT ? RowLock.NO_KEY_UPDATE : RowLock.UPDATE;
    }

    /// The record that a commit makes of a prewritten lock.
    public static WriteRecord committing(LockRecord lock) {
        return committing(lock.kind(), lock.start(), lock.shortValue(), lock.mode());
    }

    public static WriteRecord committing(
            LockKind kind, Timestamp start, @Nullable ByteSlice shortValue, RowLock mode) {
        return new WriteRecord(kindOf(kind), start, false, shortValue, mode, List.of(), null);
    }

    public boolean isOf(Timestamp txnStart) {
        return start.equals(txnStart) || sharers.contains(txnStart);
    }

    public boolean changesValue() {
        return kind == Kind.PUT || kind == Kind.DELETE;
    }

    public WriteRecord withValue(@Nullable ByteSlice value) {
        return new WriteRecord(kind, start, protectedRollback, value, mode, sharers, lastChange);
    }

    /// Returns this PUT with a mark that no store ever moves its value out of DEFAULT.
    public WriteRecord keptApart() {
        return new WriteRecord(kind, start, true, null, mode, sharers, lastChange);
    }

    public WriteRecord withLastChange(Timestamp at) {
        return new WriteRecord(kind, start, protectedRollback, shortValue, mode, sharers, at);
    }

    /// One record for this commit and another one at the same timestamp.
    public WriteRecord sharedWith(WriteRecord other) {
        if (!mode.covers(other.mode)) {
            return other.sharedWith(this);
        }
        List<Timestamp> all = new ArrayList<>(sharers);
        all.add(other.start);
        all.addAll(other.sharers);
        return new WriteRecord(kind, start, protectedRollback, shortValue, mode, all, lastChange);
    }

    /// What a lock of that kind does to its key when it commits.
    private static Kind kindOf(LockKind kind) {
        return switch (kind) {
            case PUT -> Kind.PUT;
            case DELETE -> Kind.DELETE;
            case LOCK -> Kind.LOCK;
            case PESSIMISTIC -> throw Check.unreachable("a pessimistic lock never commits");
        };
    }

    public static WriteRecord rollback(Timestamp start, boolean protect) {
        return new WriteRecord(Kind.ROLLBACK, start, protect, null);
    }

    public ByteSlice encode() {
        ByteWriter out = new ByteWriter(16 + (shortValue == null ? 0 : shortValue.length()));
        writeTo(out);
        return out.intoSlice();
    }

    public void writeTo(ByteWriter out) {
        boolean isPlain = mode == usualMode(kind) && sharers.isEmpty() && lastChange == null;
        out.putByte(isPlain ? VERSION_PLAIN : VERSION);
        out.putByte(
                switch (kind) {
                    case PUT -> PUT;
                    case DELETE -> DELETE;
                    case LOCK -> LOCK;
                    case ROLLBACK -> ROLLBACK;
                });
        out.putLong(start.value());
        out.putBoolean(protectedRollback);
        ShortValue.write(shortValue, out);
        if (!isPlain) {
            MODES.write(mode, out);
            out.putVarInt(sharers.size());
            sharers.forEach(sharer -> out.putLong(sharer.value()));
            out.putBoolean(lastChange != null);
            if (lastChange != null) {
                out.putLong(lastChange.value());
            }
        }
    }

    /// Whether an encoded record is a PUT.
    public static boolean isPut(ByteSlice bytes) {
        return bytes.get(1) == PUT;
    }

    /// Whether an encoded record is a PUT or a DELETE.
    public static boolean isChange(ByteSlice bytes) {
        return isPut(bytes) || isDeletion(bytes);
    }

    /// Whether an encoded record is a PUT whose value is in DEFAULT.
    public static boolean refersToValue(ByteSlice bytes) {
        return isPut(bytes) && bytes.get(VALUE_OFFSET) == 0;
    }

    /// Whether an encoded record is a PUT with the mark of [#keptApart].
    public static boolean isKeptApart(ByteSlice bytes) {
        return refersToValue(bytes) && bytes.get(VALUE_OFFSET - 1) != 0;
    }

    /// An upper bound on the start timestamps in an encoded record at `at`, all as plain values.
    public static long latestStart(ByteSlice bytes, long at) {
        return bytes.length() > VALUE_OFFSET && bytes.get(0) == VERSION_PLAIN
                ? bytes.getLong(START_OFFSET)
                : at;
    }

    /// Whether an encoded record has sharers.
    public static boolean isShared(ByteSlice bytes) {
        return bytes.get(0) != VERSION_PLAIN && !decode(bytes).sharers.isEmpty();
    }

    /// The value inside the record that begins at an offset and ends with the bytes; null if it has none.
    public static @Nullable ByteSlice inlineValue(ByteSlice bytes, int offset) {
        if (bytes.get(offset) != VERSION_PLAIN) {
            return decode(bytes.slice(offset)).shortValue;
        }
        int at = offset + VALUE_OFFSET;
        if (bytes.get(at) == 0) {
            return null;
        }
        // The value is the last field, so its length is only skipped.
        do {
            at++;
        } while (bytes.get(at) < 0);
        return bytes.slice(at + 1);
    }

    /// Whether an encoded record is a DELETE.
    public static boolean isDeletion(ByteSlice bytes) {
        return bytes.get(1) == DELETE;
    }

    public static WriteRecord decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION && version != VERSION_PLAIN) {
            throw new CorruptBytes("write record of version " + version);
        }
        int number = in.getByte();
        Kind kind =
                switch (number) {
                    case PUT -> Kind.PUT;
                    case DELETE -> Kind.DELETE;
                    case LOCK -> Kind.LOCK;
                    case ROLLBACK -> Kind.ROLLBACK;
                    default -> throw new CorruptBytes("write record of kind " + number);
                };
        boolean isPlain = version == VERSION_PLAIN;
        WriteRecord write =
                new WriteRecord(
                        kind,
                        new Timestamp(in.getLong()),
                        in.getBoolean(),
                        ShortValue.read(in),
                        isPlain ? usualMode(kind) : MODES.read(in),
                        isPlain ? List.of() : readSharers(in),
                        !isPlain && in.getBoolean() ? new Timestamp(in.getLong()) : null);
        in.expectEnd();
        return write;
    }

    private static List<Timestamp> readSharers(ByteReader in) {
        List<Timestamp> sharers = new ArrayList<>(0);
        for (int left = in.getCount(); left > 0; left--) {
            sharers.add(new Timestamp(in.getLong()));
        }
        return sharers;
    }
}
