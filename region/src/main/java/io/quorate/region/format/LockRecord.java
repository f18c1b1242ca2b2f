package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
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

/// One transaction's lock on a key. All locks of a key are stored together, and those of its *queue*
/// come first. The queue has the prewritten locks that are not shared: the *first lock*, and any
/// *queued* ones behind it. Only those can concern a reader.
///
/// A queued lock does not count as prewritten. It becomes the first lock if the lock ahead commits
/// at or below its `queueFloor`. After any other end of that lock, it is rolled back.
///
/// @param primary the key whose records decide the transaction
/// @param ttlMillis how long after its start the transaction may be silent
/// @param minCommit the transaction commits at this timestamp or later
/// @param shortValue what a PUT will write, if it is short enough; otherwise null, and the value
///     stands in DEFAULT. Of a LOCK: its receipt, if it has one
/// @param secondaries of the primary of an async commit: the other keys
/// @param isNewKey of a PUT: the key has no value, provided that the transaction commits
/// @param queueFloor of a queued lock: the latest timestamp at which the lock ahead may commit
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
        boolean isNewKey,
        @Nullable Timestamp queueFloor) {
    private static final Codec<RowLock> MODES = Codecs.of(RowLock.class);
    private static final Codec<CommitProtocol> PROTOCOLS = Codecs.of(CommitProtocol.class);

    /// One lock, without mode, protocol and secondaries.
    private static final int VERSION_SINGLE = 1;

    private static final int VERSION = 2;

    /// Has queued locks. No other record is written in this version.
    private static final int VERSION_QUEUE = 3;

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
                false,
                null);
    }

    public boolean belongsTo(Timestamp txnStart) {
        return start.equals(txnStart);
    }

    public boolean isPessimistic() {
        return kind == LockKind.PESSIMISTIC;
    }

    /// Whether the lock is a PUT or a DELETE.
    public boolean changesValue() {
        return kind == LockKind.PUT || kind == LockKind.DELETE;
    }

    /// Whether the lock belongs to its key's queue, as the first lock or behind it.
    public boolean isOfQueue() {
        return !isPessimistic() && !mode.isShared();
    }

    /// Whether the lock waits behind another one.
    public boolean isQueued() {
        return queueFloor != null;
    }

    /// Whether a reader at `read` has to know the fate of this lock's transaction: it may commit at
    /// or before `read`, and changes the value.
    public boolean hidesVersionFrom(Timestamp read) {
        return changesValue() && !start.isAfter(read) && !minCommit.isAfter(read);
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
        return with(ttlMillis, newMinCommit, mode, queueFloor);
    }

    public LockRecord withTtl(long newTtlMillis) {
        return with(newTtlMillis, minCommit, mode, queueFloor);
    }

    public LockRecord withMode(RowLock newMode) {
        return with(ttlMillis, minCommit, newMode, queueFloor);
    }

    /// Returns this queued lock as the first one.
    public LockRecord promoted() {
        return with(ttlMillis, minCommit, mode, null);
    }

    private LockRecord with(
            long newTtlMillis,
            Timestamp newMinCommit,
            RowLock newMode,
            @Nullable Timestamp newQueueFloor) {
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
                isNewKey,
                newQueueFloor);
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

    /// @param locks of one key, one at least; those of its queue in their order
    public static ByteSlice encode(List<LockRecord> locks) {
        int bytes = 0;
        int queued = 0;
        for (int i = 0; i < locks.size(); i++) {
            bytes += locks.get(i).estimatedBytes();
            queued += locks.get(i).isQueued() ? 1 : 0;
        }
        ByteWriter out = new ByteWriter(bytes);
        out.putByte(queued == 0 ? VERSION : VERSION_QUEUE);
        out.putVarInt(locks.size());
        if (queued > 0) {
            out.putVarInt(queued);
        }
        int place = 0;
        for (int i = 0; i < locks.size(); i++) {
            LockRecord lock = locks.get(i);
            Check.that(
                    lock.isQueued() == (lock.isOfQueue() && place > 0),
                    "a key has one first lock, and its other exclusive prewrites are queued");
            if (lock.isOfQueue()) {
                lock.write(out);
                place++;
            }
        }
        for (int i = 0; i < locks.size(); i++) {
            if (locks.get(i).isPessimistic() && !locks.get(i).mode.isShared()) {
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

    /// Returns about how many bytes the encoded lock takes.
    public int estimatedBytes() {
        int bytes = FIXED_BYTES + primary.length() + (shortValue == null ? 0 : shortValue.length());
        for (int i = 0; i < secondaries.size(); i++) {
            bytes += ByteWriter.sizeOf(secondaries.get(i));
        }
        return bytes;
    }

    private void write(ByteWriter out) {
        if (queueFloor != null) {
            out.putLong(queueFloor.value());
        }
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

    /// Whether a transaction has one of a key's encoded locks.
    public static boolean hasLockOf(@Nullable ByteSlice bytes, Timestamp start) {
        return bytes != null && decodeAll(bytes).stream().anyMatch(lock -> lock.belongsTo(start));
    }

    public static List<LockRecord> decodeAll(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version < VERSION_SINGLE || version > VERSION_QUEUE) {
            throw new CorruptBytes("lock record of version " + version);
        }
        int count = version == VERSION_SINGLE ? 1 : in.getCount();
        if (count == 0) {
            throw new CorruptBytes("lock record without a lock");
        }
        int queued = version == VERSION_QUEUE ? in.getCount() : 0;
        if (queued >= count) {
            throw new CorruptBytes("lock record with a queue and no first lock");
        }
        List<LockRecord> locks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Timestamp queueFloor = i > 0 && i <= queued ? new Timestamp(in.getLong()) : null;
            locks.add(read(in, version == VERSION_SINGLE, queueFloor));
        }
        in.expectEnd();
        return locks;
    }

    private static LockRecord read(
            ByteReader in, boolean isSingle, @Nullable Timestamp queueFloor) {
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
                number == PUT_OF_NEW_KEY,
                queueFloor);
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
