package io.quorate.sql.backfill;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.exec.coprocessor.ExprCodec;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.TransactionManager;
import java.util.function.Supplier;

/// A node's part in index builds and table rewrites.
public final class Builds {
    private final BuildNode node;

    public Builds(
            Env env,
            Jobs jobs,
            TransactionManager transactions,
            Supplier<Timestamp> timestamps,
            RegionClient regions,
            Functions functions,
            NodeMemory memory,
            TemporaryFiles files,
            int processors) {
        node =
                new BuildNode(
                        env,
                        jobs,
                        transactions,
                        timestamps,
                        regions,
                        new ExprCodec(functions),
                        memory,
                        files,
                        Math.max(1, processors));
    }

    /// Begins to run the tasks of all coordinators.
    public void start() {
        node.jobs()
                .serve(
                        ScanTask.TYPE,
                        (task, resources) ->
                                paced(
                                        task.isShared(),
                                        () -> node.accounted(() -> task.run(node, resources))));
        node.jobs().serve(LoadTask.TYPE, (task, _) -> paced(task.isShared(), () -> task.run(node)));
        node.env().network().serve(RunFetch.SERVICE, (_, fetch) -> fetch.answer(node.jobs()));
    }

    /// Runs a task of a concurrent build as maintenance. Any other build blocks writers, and runs at full speed.
    private <T> T paced(boolean isShared, Supplier<T> task) {
        return isShared ? Cancellation.callAsMaintenance(node.env(), task) : task.get();
    }

    /// Writes the keys for all rows of the mapping's source.
    ///
    /// @param limits its quotas bind the memory of each task, and the temporary files on each node
    /// @param rowsTotal an estimate; 0 if unknown
    public void run(RowMapping mapping, BuildOwner owner, Workspace limits, long rowsTotal) {
        new Build(node, mapping, owner, limits, rowsTotal).run();
    }
}
