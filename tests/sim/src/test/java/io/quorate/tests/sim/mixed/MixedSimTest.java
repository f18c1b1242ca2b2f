package io.quorate.tests.sim.mixed;

import io.quorate.tests.sim.SeedRunner;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MixedSimTest {
    private static final int SEEDS = Boolean.getBoolean("quorate.full") ? 200 : 1;

    @Test
    void longTransactionsKeepWhatTheyWrote() {
        run("longTransactionsKeepWhatTheyWrote", LongTransactionRun::run);
    }

    @Test
    void serializableHoldsBesideDdl() {
        run("serializableHoldsBesideDdl", SerializableDdlRun::run);
    }

    @Test
    void waitingStatementsReadOneState() {
        run("waitingStatementsReadOneState", WaitingStatementRun::run);
    }

    @Test
    void nothingChangesUnderALock() {
        run("nothingChangesUnderALock", GuardedRowsRun::run);
    }

    @Test
    void forwardedStatementsHappenOnce() {
        run("forwardedStatementsHappenOnce", ForwardedRun::run);
    }

    @Test
    void anAuditTrailEqualsTheHistory() {
        run("anAuditTrailEqualsTheHistory", Math.ceilDiv(SEEDS, 2), AuditRun::run);
    }

    @Test
    void timesNameTheirStateAfterOutages(@TempDir Path directory) {
        new SeedRunner("MixedSimTest#timesNameTheirStateAfterOutages", SEEDS)
                .run(seed -> OutageRun.run(seed, directory.resolve("seed-" + seed)));
    }

    private static void run(String test, Consumer<Clients> workload) {
        run(test, SEEDS, workload);
    }

    private static void run(String test, int seeds, Consumer<Clients> workload) {
        new SeedRunner("MixedSimTest#" + test, seeds)
                .run(seed -> {
                    try (Clients clients = new Clients(seed)) {
                        workload.accept(clients);
                    }
                });
    }
}
