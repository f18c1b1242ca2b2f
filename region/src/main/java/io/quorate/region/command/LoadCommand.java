package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of a page as a one-phase commit would, except that a conflict costs only its own row.
///
/// The commit timestamp lies after every read of the region even where no query can see the keys yet: an incremental
/// backup would miss a version that appeared below the previous backup's timestamp.
public final class LoadCommand implements WriteCommand {
    private final RegionRequest.Load request;
    private final List<ByteSlice> keys;
    private final Timestamp commit;
    private final @Nullable SstFormat format;

    /// @param keys see [#keysOf]
    /// @param newestRead taken after the page's range was published to readers
    /// @param format null if the engine has none
    public LoadCommand(
            RegionRequest.Load request,
            List<ByteSlice> keys,
            Timestamp newestRead,
            @Nullable SstFormat format) {
        this.request = request;
        this.keys = keys;
        commit = new Timestamp((Timestamp.max(newestRead, request.start()).value() + 1) | 1);
        // Where others write too, ingestion would flush the memtables each time, and stop all
        // writes meanwhile.
        boolean isWorthFiles =
                format != null
                        && !request.isShared()
                        && request.page().bytes().length() >= format.bytesMin();
        this.format = isWorthFiles ? format : null;
    }

    /// The keys to latch. Where nobody else writes, the two ends keep a repeated request out.
    public static List<ByteSlice> keysOf(RegionRequest.Load request) {
        LoadPage page = request.page();
        if (!request.isShared()) {
            return List.of(page.first(), page.last());
        }
        List<ByteSlice> keys = new ArrayList<>();
        for (LoadPage.Cursor rows = page.cursor(); rows.next(); ) {
            keys.add(rows.key());
        }
        return keys;
    }

    @Override
    public List<ByteSlice> keys() {
        return keys;
    }

    @Override
    public boolean latchesAllKeys() {
        return request.isShared();
    }

    @Override
    public Timestamp opensFor() {
        return request.start();
    }

    @Override
    public RegionReply.Answer refused(KeyError.TooOld error) {
        return new RegionReply.Loaded(error, List.of());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        boolean isFree = !request.isShared() && !reader.hasRecordsIn(request.page().range());
        List<KeyValue> refused = new ArrayList<>();
        // A file would overwrite a newest version instead of moving it to the history.
        try (Versions versions = new Versions(isFree ? format : null, reader.usesSections())) {
            LoadPage.Cursor rows = request.page().cursor();
            while (rows.next()) {
                Cancellation.step();
                if (isFree || !isTaken(reader, rows.key())) {
                    versions.add(rows.key(), rows.value());
                } else if (!isDone(reader, rows.key(), rows.value())) {
                    refused.add(new KeyValue(rows.key(), rows.value()));
                    if (!request.isShared()) {
                        return Outcome.unchanged(new RegionReply.Loaded(null, refused));
                    }
                }
            }
            Check.that(rows.key().equals(request.page().last()), "a page ends with its last key");
            return versions.with(new RegionReply.Loaded(null, refused));
        }
    }

    private boolean isTaken(MvccReader reader, ByteSlice key) {
        Timestamp start = request.start();
        return (request.isShared() && reader.locks(key).blocking(start, RowLock.UPDATE) != null)
                || PrewriteCommand.conflict(reader, key, true, start, RowLock.UPDATE) != null;
    }

    /// Whether an earlier try of this request wrote the row, or one of those who share the keys.
    private boolean isDone(MvccReader reader, ByteSlice key, ByteSlice value) {
        return request.isShared()
                ? value.equals(reader.newestValue(key))
                : reader.recordOf(key, request.start()) != null;
    }

    /// Collects the new versions in files, or else in a batch.
    private final class Versions implements AutoCloseable {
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

        Versions(@Nullable SstFormat format, boolean usesSections) {
            this.format = format;
            isForSection = format != null && usesSections;
        }

        void add(ByteSlice key, ByteSlice value) {
            Timestamp start = request.start();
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

        Outcome with(RegionReply.Answer reply) {
            VersionFiles files =
                    records == null
                            ? null
                            : new VersionFiles(
                                    commit,
                                    bytes,
                                    values == null ? ByteSlice.EMPTY : values.finish(),
                                    records.finish(),
                                    ByteSlice.EMPTY,
                                    isForSection ? request.page().range() : null);
            return new Outcome(batch, files, List.of(), List.of(), Timestamp.ZERO, reply);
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
}
