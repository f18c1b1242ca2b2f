package io.quorate.region.maintenance;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.replica.RegionReplica.Checkpoint;
import io.quorate.tso.api.Timestamp;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The SHA-256 of what a replica holds. Replicas delete garbage at their own pace, so it covers
/// only what garbage collection keeps: the locks, the records after `collected`, the last value
/// before them, and the long values of all these.
final class ReplicaChecksum {
    private static final int RECORDS_PER_STEP = 2_048;

    private final Checkpoint data;

    /// Finds long values in the order of their records. Unlike lookups, its steps fill no cache.
    private final Cursor values;

    private final BooleanSupplier goesOn;
    private final MessageDigest digest;
    private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    private long records;

    /// The last key whose newest change up to `collected` was met.
    private @Nullable ByteSlice settled;

    private ReplicaChecksum(Checkpoint data, Cursor values, BooleanSupplier goesOn) {
        this.data = data;
        this.values = values;
        this.goesOn = goesOn;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /// Computes the checksum as bulk work, and returns null if it was stopped. Throws
    /// [io.quorate.common.codec.CorruptBytes] at a record that cannot be decoded.
    ///
    /// @param goesOn asked every few thousand records; it may rest meanwhile
    static @Nullable ByteSlice compute(Checkpoint data, BooleanSupplier goesOn) {
        KeyRange stored = FamilyRanges.of(Family.DEFAULT, data.range());
        try (Cursor values = data.snapshot().cursor(Family.DEFAULT, stored.start(), stored.end())) {
            return Priority.BULK.call(new ReplicaChecksum(data, values, goesOn)::addAll);
        }
    }

    private @Nullable ByteSlice addAll() {
        return walk(Family.LOCK, this::addLocks) && walk(Family.WRITE, this::addRecord)
                ? ByteSlice.wrap(digest.digest())
                : null;
    }

    private boolean walk(Family family, BiConsumer<ByteSlice, ByteSlice> visitor) {
        KeyRange stored = FamilyRanges.of(family, data.range());
        try (Cursor cursor = data.snapshot().cursor(family, stored.start(), stored.end())) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                if (records++ % RECORDS_PER_STEP == 0 && !goesOn.getAsBoolean()) {
                    return false;
                }
                visitor.accept(cursor.key(), cursor.value());
            }
        }
        add(null);
        return true;
    }

    private void addLocks(ByteSlice key, ByteSlice value) {
        add(key);
        add(value);
        for (LockRecord lock : LockRecord.decodeAll(value)) {
            if (lock.kind() == LockKind.PUT && lock.shortValue() == null) {
                addLongValue(key, lock.start());
            }
        }
    }

    private void addRecord(ByteSlice versionKey, ByteSlice value) {
        WriteRecord record = WriteRecord.decode(value);
        boolean isPut = record.kind() == WriteRecord.Kind.PUT;
        if (!VersionKey.timestamp(versionKey).isAfter(data.collected())) {
            ByteSlice key = VersionKey.userKey(versionKey);
            if (!record.changesValue() || key.equals(settled)) {
                return;
            }
            settled = key;
            if (!isPut) {
                return;
            }
        }
        add(versionKey);
        ByteSlice inline = record.shortValue();
        if (isPut && (inline == null || !ShortValue.fits(inline))) {
            // As in the log: each store decides by itself which of these values it keeps inline.
            add(record.withValue(null).encode());
            if (inline == null) {
                addLongValue(VersionKey.userKey(versionKey), record.start());
            } else {
                add(inline);
            }
        } else {
            add(value);
        }
    }

    private void addLongValue(ByteSlice key, Timestamp start) {
        ByteSlice valueKey = VersionKey.encode(key, start);
        values.seek(valueKey);
        add(values.valid() && values.key().equals(valueKey) ? values.value() : null);
    }

    private void add(@Nullable ByteSlice bytes) {
        digest.update(length.putInt(0, bytes == null ? -1 : bytes.length()).array());
        if (bytes != null) {
            digest.update(bytes.asByteBuffer());
        }
    }
}
