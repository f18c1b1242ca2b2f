package io.quorate.sql.history;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.access.Principal;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.SlowStatement;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.system.trace.SlowStatementViews;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Turns slow and failed runs into one entry for each statement and SQLSTATE, so that a flood of one cannot displace the others. The
/// sums are the runs' microseconds and their number, and the detail is the slowest run.
final class SlowSeries {
    private static final Codec<Key> KEY = Codecs.of(Key.class);
    private static final Codec<SlowStatement> DETAIL = Codecs.versioned(1, SlowStatement.class);

    record Key(StatementKey statement, @Nullable String sqlState) {}

    private SlowSeries() {}

    static Entry entryOf(SlowStatement run) {
        Origin origin = run.origin();
        Key key =
                new Key(
                        new StatementKey(origin.role(), origin.databaseOid(), run.queryId()),
                        run.sqlState());
        long micros = run.nanos() / 1000;
        return new Entry(
                Codecs.encode(KEY, key),
                origin.role(),
                Codecs.encode(DETAIL, shortened(run)),
                micros,
                List.of(micros, 1L));
    }

    private static SlowStatement shortened(SlowStatement run) {
        return new SlowStatement(
                run.id(),
                run.startMillis(),
                run.node(),
                run.origin(),
                run.queryId(),
                Entry.cut(run.query(), StatementSeries.QUERY_CHARS_MAX),
                run.stage(),
                run.sqlState(),
                run.nanos(),
                run.rows(),
                run.breakdown(),
                Entry.cut(run.plan(), StatementSeries.PLAN_CHARS_MAX),
                run.traceId(),
                run.waits().stream().max(Comparator.comparingLong(LockWait::nanos)).stream()
                        .toList());
    }

    /// Returns the entry with a changed run.
    static Entry map(Entry entry, UnaryOperator<SlowStatement> change) {
        SlowStatement run = change.apply(Codecs.decode(DETAIL, entry.detail()));
        return new Entry(
                entry.key(), entry.owner(), Codecs.encode(DETAIL, run), entry.peak(), entry.sums());
    }

    static void fill(Entry entry, HistoryRow row, Principal reader) {
        SlowStatement run = Codecs.decode(DETAIL, entry.detail());
        row.add(entry.sum(1));
        row.add(SlowStatementViews.statementRow(run));
        @Nullable Object[] wait =
                run.waits().isEmpty()
                        ? new Object[SlowStatementViews.WAIT_COLUMNS.size()]
                        : SlowStatementViews.waitRows(run, reader).getFirst();
        // The wait's first column repeats the statement's id.
        for (int i = 1; i < wait.length; i++) {
            row.add(wait[i]);
        }
    }
}
