package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.VersionPage;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;

/// Writes the values of a page as committed versions, without locks and without looking for conflicts.
public final class IngestCommand implements WriteCommand {
    private final RegionRequest.Ingest request;
    private final List<RegionReply.KeyValue> rows = new ArrayList<>();

    public IngestCommand(RegionRequest.Ingest request) {
        this.request = request;
        VersionPage.Cursor cursor = request.page().cursor();
        while (cursor.next()) {
            rows.add(
                    new RegionReply.KeyValue(
                            cursor.key(),
                            Check.present(cursor.value(), "only values are ingested")));
        }
    }

    /// Nobody else writes in between, so the two ends are enough to check the region's range.
    @Override
    public List<ByteSlice> keys() {
        ByteSlice first = rows.getFirst().key();
        return rows.size() == 1 ? List.of(first) : List.of(first, rows.getLast().key());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        EngineBatch batch = new EngineBatch();
        Timestamp start = request.start();
        Timestamp commit = new Timestamp(start.value() + 1);
        for (RegionReply.KeyValue row : rows) {
            boolean isShort = ShortValue.fits(row.value());
            if (!isShort) {
                batch.put(
                        StorageEngine.Family.DEFAULT,
                        VersionKey.encode(row.key(), start),
                        row.value());
            }
            WriteRecord record =
                    new WriteRecord(
                            WriteRecord.Kind.PUT, start, false, isShort ? row.value() : null);
            batch.put(
                    StorageEngine.Family.WRITE,
                    VersionKey.encode(row.key(), commit),
                    record.encode());
        }
        return new Outcome(batch, List.of(), List.of(), Timestamp.ZERO, new RegionReply.Done(null));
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
