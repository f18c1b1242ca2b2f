package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the first versions of ascending keys in files, or else in a batch.
final class LoadedVersions implements AutoCloseable {
    private final Timestamp start;
    private final Timestamp commit;
    private final KeyRange keys;
    private final @Nullable SstFormat format;
    private final boolean isForSection;
    private final EngineBatch batch = new EngineBatch();
    private final ByteWriter entryBuffer = new ByteWriter();
    private SstFormat.@Nullable Writer values;
    private SstFormat.@Nullable Writer records;
    private long bytes;

    /// Index entries mostly have the value of the one before, and so its record.
    private @Nullable ByteSlice lastValue;

    private ByteSlice lastRecord = ByteSlice.EMPTY;

    /// @param format null for a batch. Files need a range without records
    LoadedVersions(Timestamp start, Timestamp commit, KeyRange keys, @Nullable SstFormat format) {
        this.start = start;
        this.commit = commit;
        this.keys = keys;
        this.format = format;
        isForSection = format != null;
    }

    void add(ByteSlice key, ByteSlice value) {

        boolean isShort =
                isForSection
                        ? value.length() <= ShortValue.STORED_BYTES_MAX
                        : ShortValue.fits(value);
        if (!isShort) {
            put(Family.DEFAULT, VersionKey.encode(key, start), value);
        }
        if (!value.equals(lastValue)) {
            lastValue = value;
            WriteRecord record =
                    new WriteRecord(WriteRecord.Kind.PUT, start, false, isShort ? value : null);
            lastRecord =
                    isForSection
                            ? NewestSection.entry(commit, record, entryBuffer)
                            : record.encode();
        }
        put(
                Family.WRITE,
                isForSection ? NewestSection.key(key) : VersionKey.encode(key, commit),
                lastRecord);
    }

    private void put(Family family, ByteSlice key, ByteSlice value) {
        if (format == null) {
            batch.put(family, key, value);
            return;
        }
        if (family == Family.DEFAULT) {
            values = values == null ? format.newWriter(family) : values;
            values.put(key, value);
        } else {
            records = records == null ? format.newWriter(family) : records;
            records.put(key, value);
        }
        bytes += (long) key.length() + value.length();
    }

    WriteCommand.Outcome with(RegionReply.Answer reply) {
        VersionFiles files =
                records == null
                        ? null
                        : new VersionFiles(
                                commit,
                                bytes,
                                values == null ? ByteSlice.EMPTY : values.finish(),
                                records.finish(),
                                ByteSlice.EMPTY,
                                isForSection ? keys : null);
        return new WriteCommand.Outcome(batch, files, List.of(), List.of(), Timestamp.ZERO, reply);
    }

    @Override
    public void close() {
        if (values != null) {
            values.close();
        }
        if (records != null) {
            records.close();
        }
    }
}
