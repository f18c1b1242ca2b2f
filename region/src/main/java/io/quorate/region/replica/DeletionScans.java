package io.quorate.region.replica;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.mvcc.DeletionScan;
import io.quorate.region.skip.DeadSpans;
import java.util.concurrent.atomic.LongAdder;

/// Runs a [DeletionScan] in the background after each of a leader's batches that deleted many rows.
record DeletionScans(ReplicaContext context, RegionMachine machine) {
    private static final String TASK = "scan-deletions";

    /// Does not block.
    void applied(EngineBatch batch) {
        if (DeletionScan.isWorthIt(batch)) {
            Env env = context.env();
            // Nobody cancels it, but it shares the CPU slots with statements.
            Runnable work = () -> new Cancellation().run(env, () -> scan(batch));
            env.tasks().start(TASK, () -> env.tasks().attempt(TASK, work));
        }
    }

    private void scan(EngineBatch batch) {
        long stamp = machine.lifecycle().stamp();
        try (DeadSpans.Reader dead = machine.cache().dead().register(new LongAdder());
                EngineSnapshot snapshot = context.engine().snapshot()) {
            if (machine.lifecycle().isValid(stamp)) {
                DeletionScan.run(
                        dead.over(snapshot),
                        machine.descriptor().range(),
                        DeletionScan.deletedBy(batch));
            }
        }
    }
}
