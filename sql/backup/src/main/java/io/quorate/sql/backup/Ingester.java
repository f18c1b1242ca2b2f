package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionPage;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;

/// Sends the pages of a restore to the regions of their keys.
record Ingester(Env env, RegionClient regions) {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;
    private static final long REGROUP_NANOS = 10_000_000L;

    /// See [RegionRequest.Ingest] for the timestamps.
    void ingest(VersionPage page, Timestamp start, Timestamp sent) {
        Priority.BULK.run(() -> send(page, start, sent));
    }

    private void send(VersionPage page, Timestamp start, Timestamp sent) {
        long deadline = env.clock().nanos() + Slack.stretch(env, TIMEOUT_NANOS);
        VersionPage rest = page;
        while (!rest.isEmpty()) {
            KeyRange keys = keysOf(rest);
            KeyRange region = regions.regionOf(keys.start()).range();
            boolean fits = keys.intersect(region).equals(keys);
            VersionPage part = fits ? rest : within(rest, region);
            String why;
            switch (regions.send(
                    keys.start(),
                    TIMEOUT_NANOS,
                    header -> new RegionRequest.Ingest(header, part, start, sent))) {
                case SendResult.Answered(RegionReply.Answer answer) -> {
                    if (answer.error() != null) {
                        throw unwritten("the request took too long");
                    }
                    ByteSlice end = region.end();
                    rest =
                            fits || end == null
                                    ? VersionPage.EMPTY
                                    : within(rest, new KeyRange(end, null));
                    deadline = env.clock().nanos() + Slack.stretch(env, TIMEOUT_NANOS);
                    continue;
                }
                case SendResult.Regroup() -> why = "the region's range changed";
                case SendResult.Unavailable(String reason) -> why = reason;
                case SendResult.Unknown(String reason) -> why = reason;
            }
            if (env.clock().nanos() - deadline >= 0) {
                throw unwritten(why);
            }
            Cancellation.sleep(env, REGROUP_NANOS);
            Cancellation.check();
        }
    }

    /// From the first key to the last. Regions trust what is checked here.
    private static KeyRange keysOf(VersionPage page) {
        VersionPage.Cursor rows = page.cursor();
        ByteSlice first = ByteSlice.EMPTY;
        ByteSlice last = ByteSlice.EMPTY;
        while (rows.next()) {
            ByteSlice key = rows.key();
            if (rows.value() == null
                    || key.compareTo(last) <= 0
                    || !key.startsWith(Keys.ROWS)
                    || key.length() < Keys.INDEX_PREFIX_BYTES) {
                throw new QuorateException(
                        ErrorCode.PROTOCOL_VIOLATION,
                        "a restore takes only rows of tables, in key order");
            }
            first = first.isEmpty() ? key : first;
            last = key;
        }
        return new KeyRange(first, last.successor());
    }

    private static VersionPage within(VersionPage page, KeyRange range) {
        VersionPage.Builder part = new VersionPage.Builder();
        VersionPage.Cursor rows = page.cursor();
        while (rows.next()) {
            if (range.contains(rows.key())) {
                part.add(rows.key(), rows.commit(), rows.value());
            }
        }
        return part.take();
    }

    private static QuorateException unwritten(String why) {
        return new QuorateException(
                ErrorCode.CANNOT_CONNECT_NOW, "rows could not be restored: " + why);
    }
}
