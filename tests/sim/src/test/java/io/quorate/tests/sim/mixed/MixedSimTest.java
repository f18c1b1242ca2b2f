package io.quorate.tests.sim.mixed;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.SeedRunner;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Scaled
class MixedSimTest {

    @Test
    void longTransactionsKeepWhatTheyWrote() {
        run(LongTransactionRun::run);
    }

    @Test
    void serializableHoldsBesideDdl() {
        run(SerializableDdlRun::run);
    }

    @Test
    void waitingStatementsReadOneState() {
        run(WaitingStatementRun::run);
    }

    @Test
    void nothingChangesUnderALock() {
        run(GuardedRowsRun::run);
    }

    @Test
    void forwardedStatementsHappenOnce() {
        run(ForwardedRun::run);
    }

    @Test
    void copiesOfReferenceTablesAreNeverStale() {
        run(ReferenceRun::run);
    }

    @Test
    void anAuditTrailEqualsTheHistory() {
        run(100, AuditRun::run);
    }

    @Test
    void timesNameTheirStateAfterOutages(@TempDir Path directory) {
        new SeedRunner(1, 200).run(seed -> OutageRun.run(seed, directory.resolve("seed-" + seed)));
    }

    private static void run(Consumer<Clients> workload) {
        run(200, workload);
    }

    private static void run(int longSeeds, Consumer<Clients> workload) {
        LostNotices.Total lostNotices = new LostNotices.Total();
        new SeedRunner(1, longSeeds)
                .run(seed -> {
                    try (Clients clients = new Clients(seed)) {
                        workload.accept(clients);
                        lostNotices.add(clients.lostNotices.count());
                    }
                });
        lostNotices.judge(100);
    }
}
