package io.quorate.sql.backfill;

import io.quorate.common.env.Env;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.exec.coprocessor.ExprCodec;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.internal.TransactionManager;
import java.util.function.Supplier;

/// The services of a node that builds and their tasks use.
record BuildNode(
        Env env,
        Jobs jobs,
        TransactionManager transactions,
        Supplier<Timestamp> timestamps,
        RegionClient regions,
        ExprCodec expressions,
        NodeMemory memory,
        TemporaryFiles files,
        int processors) {
    PageLoader loader() {
        return transactions.loader();
    }

    Workspace newWorkspace(long memoryBytes, FileQuota quota) {
        return new Workspace(memory, files, memoryBytes, quota);
    }

    /// Counts a task's large rows and values as those of a statement.
    <T> T accounted(Supplier<T> task) {
        try (MemoryAccount account = new MemoryAccount(memory.heap().clients())) {
            return new StatementMemory(account).call(task);
        }
    }
}
