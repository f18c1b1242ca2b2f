package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.SstFormat;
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
    private static final int LOOKUP_KEYS = 256;

    private final RegionRequest.Load request;
    private final List<ByteSlice> keys;
    private final Timestamp commit;
    private final @Nullable SstFormat format;

    /// @param keys see [#keysOf]
    /// @param newestRead taken after the page's range was published to readers
    public LoadCommand(
            RegionRequest.Load request,
            List<ByteSlice> keys,
            Timestamp newestRead,
            SstFormat format) {
        this.request = request;
        this.keys = keys;
        commit = new Timestamp((Timestamp.max(newestRead, request.start()).value() + 1) | 1);
        // Where others write too, ingestion would flush the memtables each time, and stop all
        // writes meanwhile.
        boolean isWorthFiles =
                !request.isShared() && request.page().bytes().length() >= format.bytesMin();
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
        boolean isFree =
                !request.isShared()
                        && (!reader.hasRecordsIn(request.page().range())
                                || (format != null && hasOnlyNewKeys(reader)));
        List<KeyValue> refused = new ArrayList<>();
        // A file would overwrite a newest version instead of moving it to the history.
        try (LoadedVersions versions =
                new LoadedVersions(
                        request.start(), commit, request.page().range(), isFree ? format : null)) {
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

    /// The later rounds of an index build load their keys among those of earlier ones.
    private boolean hasOnlyNewKeys(MvccReader reader) {
        List<ByteSlice> batch = new ArrayList<>();
        for (LoadPage.Cursor rows = request.page().cursor(); rows.next(); ) {
            Cancellation.step();
            if (batch.size() == LOOKUP_KEYS) {
                if (reader.hasChangeOfAny(batch)) {
                    return false;
                }
                batch.clear();
            }
            batch.add(rows.key());
        }
        return !reader.hasChangeOfAny(batch);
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
}
