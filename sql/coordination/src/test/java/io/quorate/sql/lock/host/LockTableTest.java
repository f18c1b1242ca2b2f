package io.quorate.sql.lock.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The schema hint accounts for each commit that its node could not report.
class LockTableTest {
    private static final Lease WRITER = new Lease(1, new NodeId(1), LockSpace.TABLES.code());
    private static final Lease NEXT = new Lease(2, new NodeId(2), LockSpace.TABLES.code());
    private static final long BEGIN_MILLIS = 1_000;
    private static final Timestamp LEASE_END =
            Timestamp.of(BEGIN_MILLIS + LockSpace.TABLES.leaseMillis(), 0);

    private LockTable table = tableOf(1);
    private long sequence;

    @Test
    void aReportedVersionReachesTheNextHolder() {
        report(WRITER, SchemaHint.committed(7), BEGIN_MILLIS);
        assertThat(hintAt(BEGIN_MILLIS)).isEqualTo(SchemaHint.committed(7));
    }

    @Test
    void aReportWithoutAHintMayHideACommit() {
        report(WRITER, null, BEGIN_MILLIS);
        assertThat(hintAt(BEGIN_MILLIS)).isEqualTo(SchemaHint.uncertain(LEASE_END));
    }

    @Test
    void aRevokedLeaseMayHideACommit() {
        for (long millis : List.of(5_000L, 6_000L)) {
            table.removed(table.endLeases(syncOf(NEXT, SchemaHint.NONE), at(millis)));
        }
        assertThat(hintAt(6_000)).isEqualTo(SchemaHint.uncertain(LEASE_END));
    }

    @Test
    void anEarlierTermMayHideACommit() {
        table = tableOf(2);
        assertThat(hintAt(2_000)).isEqualTo(SchemaHint.uncertain(at(BEGIN_MILLIS).time()));
    }

    private static LockTable tableOf(long term) {
        return new LockTable(LockSpace.TABLES, term, List.of(WRITER, NEXT), at(BEGIN_MILLIS));
    }

    private SchemaHint hintAt(long millis) {
        return Objects.requireNonNull(report(NEXT, SchemaHint.NONE, millis).schema());
    }

    private LockSync.Reply.Renewed report(Lease lease, @Nullable SchemaHint hint, long millis) {
        return (LockSync.Reply.Renewed) table.report(syncOf(lease, hint), at(millis));
    }

    private LockSync syncOf(Lease lease, @Nullable SchemaHint hint) {
        return new LockSync(
                LockSpace.TABLES,
                lease.id(),
                table.term(),
                ++sequence,
                0,
                LockSync.Intent.PROCEED,
                Map.of(),
                hint);
    }

    private static LockTable.Now at(long millis) {
        return new LockTable.Now(Timestamp.of(millis, 0), millis * 1_000_000, 0);
    }
}
