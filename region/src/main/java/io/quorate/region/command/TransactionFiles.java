package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Turns the writes of a long prewrite or commit into files. The leader builds them once; as a batch, each replica would
/// insert every key into a memtable, flush it and compact it.
///
/// Versions travel so only where the range of the keys has no record. Files are durable at once, so a crash can leave them ahead of
/// earlier entries; there, none of those entries is a commit whose lock the files could hide. And the versions are the first
/// of their keys, which leaves nothing to sweep.
///
/// A prewrite may also cover existing rows, because an engine [flushes][SstFormat#ingest] the removal of a lock before a file
/// replaces it. That flush is slow, so ranges with recent locks take a batch.
public final class TransactionFiles {
    private final Map<Family, List<EngineBatch.Write>> byFamily = new EnumMap<>(Family.class);

    private Timestamp commit = Timestamp.ZERO;
    private long versionBytes;

    private TransactionFiles() {}

    /// The outcome with files, or as it is.
    ///
    /// @param reader with which the command was evaluated
    public static WriteCommand.Outcome offer(
            WriteCommand.Outcome outcome,
            List<ByteSlice> keys,
            MvccReader reader,
            SstFormat format) {
        if (keys.size() < format.transactionKeysMin()) {
            return outcome;
        }
        TransactionFiles files = new TransactionFiles();
        if (!isFree(outcome, keys, reader)
                || !outcome.writes().writes().stream().allMatch(files::add)) {
            return outcome;
        }
        // Each key that changes has a lock that does.
        List<EngineBatch.Write> locks = files.byFamily.getOrDefault(Family.LOCK, List.of());
        if (locks.size() < format.transactionKeysMin()) {
            return outcome;
        }
        // Replicas do not look into files, so it is the leader that wakes who waits for a lock.
        List<ByteSlice> freed = new ArrayList<>(outcome.freed());
        locks.stream().filter(lock -> lock.value() == null).forEach(lock -> freed.add(lock.key()));
        return new WriteCommand.Outcome(
                new EngineBatch(),
                files.build(format),
                outcome.held(),
                freed,
                outcome.read(),
                outcome.reply());
    }

    private static boolean isFree(
            WriteCommand.Outcome outcome, List<ByteSlice> keys, MvccReader reader) {
        KeyRange range = new KeyRange(Collections.min(keys), Collections.max(keys).successor());
        return !reader.hasRecordsIn(range)
                || (outcome.reply() instanceof RegionReply.Prewritten
                        && !reader.hasRecentLocksIn(range));
    }

    /// False for a write that is out of order, or neither a lock nor part of a new row.
    private boolean add(EngineBatch.Write write) {
        List<EngineBatch.Write> earlier =
                byFamily.computeIfAbsent(write.family(), _ -> new ArrayList<>());
        if (!earlier.isEmpty() && earlier.getLast().key().compareTo(write.key()) >= 0) {
            return false;
        }
        earlier.add(write);
        if (write.family() == Family.LOCK) {
            return true;
        }
        ByteSlice value = write.value();
        if (value == null) {
            return false;
        }
        versionBytes += (long) write.key().length() + value.length();
        if (write.family() == Family.WRITE) {
            commit = Timestamp.max(commit, VersionKey.timestamp(write.key()));
            // Only a batch moves a value into its record.
            return WriteRecord.isPut(value) && !WriteRecord.refersToValue(value);
        }
        return true;
    }

    private VersionFiles build(SstFormat format) {
        List<EngineBatch.Write> records = byFamily.get(Family.WRITE);
        return new VersionFiles(
                commit,
                versionBytes,
                file(format, Family.DEFAULT),
                file(format, Family.WRITE),
                file(format, Family.LOCK),
                records != null
                        ? new KeyRange(
                                VersionKey.userKey(records.getFirst().key()),
                                VersionKey.userKey(records.getLast().key()).successor())
                        : null);
    }

    private ByteSlice file(SstFormat format, Family family) {
        List<EngineBatch.Write> writes = byFamily.get(family);
        if (writes == null) {
            return ByteSlice.EMPTY;
        }
        try (SstFormat.Writer file = format.newWriter(family)) {
            for (EngineBatch.Write write : writes) {
                Cancellation.step();
                ByteSlice value = write.value();
                if (value == null) {
                    file.delete(write.key());
                } else if (family == Family.WRITE) {
                    file.put(
                            NewestSection.key(VersionKey.userKey(write.key())),
                            NewestSection.entry(VersionKey.timestamp(write.key()), value));
                } else {
                    file.put(write.key(), value);
                }
            }
            return file.finish();
        }
    }
}
