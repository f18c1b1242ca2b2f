package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.VersionPage;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the values of a page as committed versions, without locks and without looking for conflicts. A large page travels
/// as a file. A repeated one adds only the rows that are missing.
public final class IngestCommand implements WriteCommand {
    private final RegionRequest.Ingest request;
    private final List<RegionReply.KeyValue> rows = new ArrayList<>();

    private final @Nullable SstFormat format;

    public IngestCommand(RegionRequest.Ingest request, SstFormat format) {
        this.request = request;
        VersionPage.Cursor cursor = request.page().cursor();
        while (cursor.next()) {
            rows.add(
                    new RegionReply.KeyValue(
                            cursor.key(),
                            Check.present(cursor.value(), "only values are ingested")));
        }
        long bytes =
                rows.stream()
                        .mapToLong(row -> (long) row.key().length() + row.value().length())
                        .sum();
        this.format = bytes >= format.bytesMin() ? format : null;
    }

    /// Nobody else writes in between, so the two ends are enough to check the region's range.
    @Override
    public List<ByteSlice> keys() {
        ByteSlice first = rows.getFirst().key();
        return rows.size() == 1 ? List.of(first) : List.of(first, rows.getLast().key());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {

        Timestamp start = request.start();
        Timestamp commit = new Timestamp(start.value() + 1);
        KeyRange keys = new KeyRange(rows.getFirst().key(), rows.getLast().key().successor());
        boolean isFree = !reader.hasRecordsIn(keys);
        try (LoadedVersions versions =
                new LoadedVersions(start, commit, keys, isFree ? format : null)) {
            for (RegionReply.KeyValue row : rows) {
                Cancellation.step();
                if (isFree || reader.recordOf(row.key(), start) == null) {
                    versions.add(row.key(), row.value());
                }
            }
            return versions.with(new RegionReply.Done(null));
        }
    }

    @Override
    public boolean latchesAllKeys() {
        return false;
    }

    @Override
    public Timestamp opensFor() {
        return request.sent();
    }

    @Override
    public RegionReply.Answer refused(KeyError.TooOld error) {
        return new RegionReply.Done(error);
    }
}
