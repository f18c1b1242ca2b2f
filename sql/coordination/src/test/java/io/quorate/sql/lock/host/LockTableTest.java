package io.quorate.sql.lock.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.Claim.State;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The schema hint accounts for each commit that its node could not report, and older nodes get the
/// present rules.
class LockTableTest {
    private static final Lease WRITER = new Lease(1, new NodeId(1), LockSpace.TABLES.code());
    private static final Lease NEXT = new Lease(2, new NodeId(2), LockSpace.TABLES.code());
    private static final LockTag TABLE = LockTag.relation(20_000);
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

    @Test
    void noRequestOfAnOlderNodePassesItsReaders() {
        for (TableLockMode held :
                List.of(TableLockMode.TIMED_SHARE, TableLockMode.YIELDING_SHARE)) {
            for (State state :
                    EnumSet.complementOf(EnumSet.of(State.HELD, State.TRYING, State.OBSERVING))) {
                table = tableOf(1);
                Claim change = new Claim(1, 20, TableLockMode.ALTER, state);
                claim(NEXT, change);
                claim(WRITER, new Claim(1, 10, held, State.HELD));
                assertThat(claim(NEXT, change)).as("%s beside %s", state, held).isEmpty();
                assertThat(table.blockersOf(20, false)).containsExactly(new Blocker.Holder(10));

                claim(WRITER);
                assertThat(claim(NEXT, change))
                        .containsExactly(new LockSync.Decision(TABLE, 1, true, List.of()));
            }
        }
    }

    /// Reports the claims of a node that has seen all marks, and returns its decisions.
    private List<LockSync.Decision> claim(Lease lease, Claim... claims) {
        LockSync sync =
                new LockSync(
                        LockSpace.TABLES,
                        lease.id(),
                        table.term(),
                        ++sequence,
                        Long.MAX_VALUE,
                        LockSync.Intent.PROCEED,
                        Map.of(TABLE, List.of(claims)),
                        SchemaHint.NONE);
        return ((LockSync.Reply.Renewed) table.report(sync, at(BEGIN_MILLIS))).decisions();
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
