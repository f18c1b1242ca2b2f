package io.quorate.region.route;

import io.quorate.common.env.Trace;
import io.quorate.common.trace.Step;
import io.quorate.region.api.RegionRequest;

/// Tells a [Trace] what a request to a region is for.
public final class RequestSteps {
    private RequestSteps() {}

    public static Step stepOf(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get _,
                    RegionRequest.Scan _,
                    RegionRequest.ScanEach _,
                    RegionRequest.RunProgram _,
                    RegionRequest.ScanLocks _,
                    RegionRequest.Export _,
                    RegionRequest.ExportPages _ ->
                    Step.READ;
            case RegionRequest.PessimisticLock _ -> Step.LOCK_ROWS;
            case RegionRequest.Prewrite _ -> Step.PREWRITE;
            case RegionRequest.Validate _ -> Step.VALIDATE;
            case RegionRequest.CheckTxnStatus _,
                    RegionRequest.CheckSecondaryLocks _,
                    RegionRequest.CheckDependency _,
                    RegionRequest.ResolveLock _ ->
                    Step.RESOLVE_LOCK;
            case RegionRequest.Commit _,
                    RegionRequest.Rollback _,
                    RegionRequest.PessimisticRollback _,
                    RegionRequest.ResolveRange _,
                    RegionRequest.TxnHeartbeat _,
                    RegionRequest.Collect _,
                    RegionRequest.Destroy _,
                    RegionRequest.Ingest _,
                    RegionRequest.Load _,
                    RegionRequest.Split _,
                    RegionRequest.TransferLeader _ ->
                    Step.WRITE;
        };
    }

    /// Notes the request's transaction if others may come to wait for it.
    public static void noteLocking(RegionRequest request) {
        if (request instanceof RegionRequest.PessimisticLock lock) {
            Trace.current().noteLocking(lock.start().value());
        } else if (request instanceof RegionRequest.Prewrite prewrite) {
            Trace.current().noteLocking(prewrite.start().value());
        }
    }
}
