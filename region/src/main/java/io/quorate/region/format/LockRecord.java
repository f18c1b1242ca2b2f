package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One transaction's lock on a key. Locks in compatible modes are stored together, the one that is not shared first:
/// only that one can concern a reader.
///
/// @param primary the key whose records decide the transaction
/// @param ttlMillis how long after its start the transaction may be silent
/// @param minCommit the transaction commits at this timestamp or later
/// @param shortValue what a PUT will write, if it is short enough; otherwise null, and the value
///     stands in DEFAULT. Of a LOCK: its receipt, if it has one
/// @param secondaries of the primary of an async commit: the other keys
/// @param isNewKey of a PUT: the key has no value, provided that the transaction commits
public record LockRecord(
        LockKind kind,
        Timestamp start,
        ByteSlice primary,
        long ttlMillis,
        Timestamp forUpdate,
        Timestamp minCommit,
        @Nullable ByteSlice shortValue,
        RowLock mode,
        CommitProtocol protocol,
        List<ByteSlice> secondaries,
        boolean isNewKey) {
    private static final Codec<RowLock> MODES = Codecs.of(RowLock.class);
    private static final Codec<CommitProtocol> PROTOCOLS = Codecs.of(CommitProtocol.class);

    /// One lock, without mode, protocol and secondaries.
    private static final int VERSION_SINGLE = 1;

    private static final int VERSION = 2;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int LOCK = 3;
    private static final int PESSIMISTIC = 4;
    private static final int PUT_OF_NEW_KEY = 5;

    /// About what an encoded lock takes besides its keys and value.
    private static final int FIXED_BYTES = 40;

    public LockRecord(
            LockKind kind,
            Timestamp start,
            ByteSlice primary,
            long ttlMillis,
            Timestamp forUpdate,
            Timestamp minCommit,
            @Nullable ByteSlice shortValue,
            RowLock mode,
            CommitProtocol protocol,
            List<ByteSlice> secondaries) {
        this(
                kind,
                start,
                primary,
                ttlMillis,
                forUpdate,
                minCommit,
                shortValue,
                mode,
                protocol,
                secondaries,
                false);
    }

    public boolean belongsTo(Timestamp txnStart) {
        return start.equals(txnStart);
    }

    public boolean isPessimistic() {
        return kind == LockKind.PESSIMISTIC;
    }

    /// Whether a reader at `read` has to know the fate of this lock's transaction: it may commit at
    /// or before `read`, and changes the value.
    public boolean hidesVersionFrom(Timestamp read) {
        return switch (kind) {
            case PUT, DELETE -> !start.isAfter(read) && !minCommit.isAfter(read);
            case LOCK, PESSIMISTIC -> false;
        };
    }

    /// Whether the transaction was silent too long as of `now`, the oracle's time.
    public boolean isExpired(Timestamp now) {
        return now.millis() - start.millis() >= ttlMillis;
    }

    /// Whether readers wait for the transaction instead of pushing it, which would make it validate its reads again.
    /// Pushes leave an odd `minCommit`, so an even one above the initial value marks that.
    public boolean isPinned() {
        return protocol == CommitProtocol.VALIDATED
                && minCommit.value() % 2 == 0
                && minCommit.value() > forUpdate.value() + 1;
    }

    /// For a lock that was pushed. The oracle's next timestamp is still not below `minCommit`.
    public LockRecord pinned() {
        return withMinCommit(new Timestamp((minCommit.value() + 1) & ~1L));
    }

    public LockRecord withMinCommit(Timestamp newMinCommit) {
        return with(ttlMillis, newMinCommit, mode);
    }

    public LockRecord withTtl(long newTtlMillis) {
        return with(newTtlMillis, minCommit, mode);
    }

    public LockRecord withMode(RowLock newMode) {
        return with(ttlMillis, minCommit, newMode);
    }

    private LockRecord with(long newTtlMillis, Timestamp newMinCommit, RowLock newMode) {
        return new LockRecord(
                kind,
                start,
                primary,
                newTtlMillis,
                forUpdate,
                newMinCommit,
                shortValue,
                newMode,
                protocol,
                secondaries,
                isNewKey);
    }

    public LockInfo info(ByteSlice key) {
        return info(key, List.of());
    }

    public LockInfo info(ByteSlice key, List<Timestamp> sharers) {
        return new LockInfo(
                key, kind, start, primary, ttlMillis, forUpdate, minCommit, mode, protocol,
                sharers);
    }

    public ByteSlice encode() {
        return encode(List.of(this));
    }

    /// @param locks of one key, one at least
    public static ByteSlice encode(List<LockRecord> locks) {
        int bytes = 0;
        for (int i = 0; i < locks.size(); i++) {
            bytes += locks.get(i).estimatedBytes();
        }
        ByteWriter out = new ByteWriter(bytes);
        out.putByte(VERSION);
        out.putVarInt(locks.size());
        for (int i = 0; i < locks.size(); i++) {
            if (!locks.get(i).mode.isShared()) {
                locks.get(i).write(out);
            }
        }
        for (int i = 0; i < locks.size(); i++) {
            if (locks.get(i).mode.isShared()) {
                locks.get(i).write(out);
            }
        }
        return out.intoSlice();
    }

    private int estimatedBytes() {
        int bytes = FIXED_BYTES + primary.length() + (shortValue == null ? 0 : shortValue.length());
        for (int i = 0; i < secondaries.size(); i++) {
            bytes += ByteWriter.sizeOf(secondaries.get(i));
        }
        return bytes;
    }

    private void write(ByteWriter out) {
        out.putByte(
                switch (kind) {
                    case PUT -> isNewKey ? PUT_OF_NEW_KEY : PUT;
                    case DELETE -> DELETE;
                    case LOCK -> LOCK;
                    case PESSIMISTIC -> PESSIMISTIC;
                });
        out.putLong(start.value());
        out.putBytes(primary);
        out.putVarLong(ttlMillis);
        out.putLong(forUpdate.value());
        out.putLong(minCommit.value());
        ShortValue.write(shortValue, out);
        MODES.write(mode, out);
        PROTOCOLS.write(protocol, out);
        out.putVarInt(secondaries.size());
        for (int i = 0; i < secondaries.size(); i++) {
            out.putBytes(secondaries.get(i));
        }
    }

    /// The lock of a key that may concern a reader.
    public static LockRecord decode(ByteSlice bytes) {
        return decodeAll(bytes).getFirst();
    }

    public static List<LockRecord> decodeAll(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION && version != VERSION_SINGLE) {
            throw new CorruptBytes("lock record of version " + version);
        }
        int count = version == VERSION_SINGLE ? 1 : in.getCount();
        if (count == 0) {
            throw new CorruptBytes("lock record without a lock");
        }
        List<LockRecord> locks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            locks.add(read(in, version == VERSION_SINGLE));
        }
        in.expectEnd();
        return locks;
    }

    private static LockRecord read(ByteReader in, boolean isSingle) {
        int number = in.getByte();
        LockKind kind =
                switch (number) {
                    case PUT, PUT_OF_NEW_KEY -> LockKind.PUT;
                    case DELETE -> LockKind.DELETE;
                    case LOCK -> LockKind.LOCK;
                    case PESSIMISTIC -> LockKind.PESSIMISTIC;
                    default -> throw new CorruptBytes("lock record of kind " + number);
                };
        return new LockRecord(
                kind,
                new Timestamp(in.getLong()),
                in.getBytes(),
                in.getVarLong(),
                new Timestamp(in.getLong()),
                new Timestamp(in.getLong()),
                ShortValue.read(in),
                isSingle ? RowLock.of(kind) : MODES.read(in),
                isSingle ? CommitProtocol.TWO_PHASE : PROTOCOLS.read(in),
                isSingle ? List.of() : readKeys(in),
                number == PUT_OF_NEW_KEY);
    }

    private static List<ByteSlice> readKeys(ByteReader in) {
        int count = in.getCount();
        if (count == 0) {
            return List.of();
        }
        List<ByteSlice> keys = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            keys.add(in.getBytes());
        }
        return keys;
    }
}
