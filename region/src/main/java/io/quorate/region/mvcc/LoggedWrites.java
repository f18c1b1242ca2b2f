package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineBatch.Write;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Completes a command's writes with what each replica would otherwise read to apply them: the
/// versions that they replace, and the values that their prewrites left in DEFAULT. The keys must
/// stay latched until the log entry is applied, or is in the tail that later commands read.
///
/// One store may keep a value inside its record while another has it in DEFAULT. So a carried
/// version has every value inside that [may be there][ShortValue#mayBeInEitherPlace].
public final class LoggedWrites {
    /// The most bytes that one entry gains, or that the leader reads for it. Replicas read the rest.
    private static final long CARRIED_BYTES_MAX = 16 << 20;

    /// A commit of more values than this is a page of a large transaction, whatever its priority.
    private static final int REPEATED_VALUES_MAX = 256;

    private final MvccReader reader;
    private final boolean isBulk;
    private final EngineBatch writes = new EngineBatch();
    private final List<@Nullable ByteSlice> replaced = new ArrayList<>();
    private long carriedBytes;

    /// @param reader with which the command was evaluated
    public LoggedWrites(EngineBatch command, MvccReader reader) {
        this.reader = reader;
        isBulk = Priority.current().isBulk() || hasManyValues(command);
        for (Write write : command.writes()) {
            Cancellation.step();
            ByteSlice record = write.value();
            if (write.family() == Family.WRITE && record != null && WriteRecord.isChange(record)) {
                ByteSlice completed = completed(write.key(), record);
                add(new Write(Family.WRITE, write.key(), completed), replacedBy(write.key()));
            } else {
                add(write, null);
            }
        }
    }

    public EngineBatch writes() {
        return writes;
    }

    /// Returns the replaced versions by position, as [io.quorate.region.layout.KeyedWrites] takes them.
    public List<@Nullable ByteSlice> replaced() {
        return replaced;
    }

    private static boolean hasManyValues(EngineBatch command) {
        return command.writes().size() > REPEATED_VALUES_MAX
                && command.writes().stream().filter(LoggedWrites::refersToValue).count()
                        > REPEATED_VALUES_MAX;
    }

    private static boolean refersToValue(Write write) {
        ByteSlice record = write.value();
        return write.family() == Family.WRITE
                && record != null
                && WriteRecord.refersToValue(record);
    }

    private void add(Write write, @Nullable ByteSlice before) {
        writes.add(write);
        replaced.add(before);
    }

    /// Returns a new record with its prewritten value inside, and adds the value's deletion from
    /// DEFAULT. If the value is too long for that, the record says so.
    private ByteSlice completed(ByteSlice versionKey, ByteSlice bytes) {
        // Each store decides where the value of a shared record is.
        if (!WriteRecord.refersToValue(bytes) || WriteRecord.isShared(bytes)) {
            return bytes;
        }
        WriteRecord record = WriteRecord.decode(bytes);
        ByteSlice valueKey =
                VersionKey.withTimestamp(VersionKey.prefixOf(versionKey), record.start());
        ByteSlice ofEntry = valueJustWritten(valueKey);
        if (ofEntry != null) {
            return ShortValue.mayBeInEitherPlace(ofEntry) ? bytes : record.keptApart().encode();
        }
        // Repeating the values of a load would double its log.
        if (isBulk || isFull()) {
            return bytes;
        }
        ByteSlice value = read(VersionKey.userKey(versionKey), record);
        if (!ShortValue.mayBeInEitherPlace(value)) {
            return record.keptApart().encode();
        }
        add(new Write(Family.DEFAULT, valueKey, null), null);
        return record.withValue(value).encode();
    }

    /// Returns the value that a one-phase commit or a load has put right before its record.
    private @Nullable ByteSlice valueJustWritten(ByteSlice valueKey) {
        Write last = writes.isEmpty() ? null : writes.writes().getLast();
        return last != null && last.family() == Family.DEFAULT && last.key().equals(valueKey)
                ? last.value()
                : null;
    }

    /// Returns the entry that a change follows, or no bytes if its key has no row. Returns null if
    /// the replicas have to read it.
    private @Nullable ByteSlice replacedBy(ByteSlice versionKey) {
        ByteSlice entry = reader.predecessor(versionKey);
        if (entry == null || entry.isEmpty()) {
            return entry;
        }
        ByteSlice inline = NewestSection.inlineValue(entry);
        if (WriteRecord.isKeptApart(NewestSection.record(entry))) {
            return entry;
        }
        if (isFull()) {
            return null;
        }
        if (inline != null) {
            carriedBytes += inline.length();
            return entry;
        }
        WriteRecord record = WriteRecord.decode(NewestSection.record(entry));
        ByteSlice value = read(VersionKey.userKey(versionKey), record);
        return ShortValue.mayBeInEitherPlace(value)
                ? NewestSection.entry(NewestSection.commit(entry), record.withValue(value).encode())
                : entry;
    }

    private ByteSlice read(ByteSlice key, WriteRecord put) {
        ByteSlice value = Check.present(reader.value(key, put), "a PUT has a value");
        carriedBytes += value.length();
        return value;
    }

    private boolean isFull() {
        return carriedBytes >= CARRIED_BYTES_MAX;
    }
}
