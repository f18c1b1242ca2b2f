package io.quorate.raftstore.internal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import io.quorate.raftstore.internal.DiskWriteRate.Rates;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/// Limits a store's background writes, so that the syncs of its Raft log do not queue behind them.
/// [DiskWriteRate] chooses the rates. The engine applies its own, and the writers of files for
/// ingestion each have an [Account]. Thread-safe.
public final class DiskWriteLimiter {
    /// The longest wait at an account. The call that carries a snapshot's chunk allows for it.
    private static final long WAIT_NANOS_MAX = 2_000_000_000L;

    private static final long BURST_NANOS = 100_000_000L;

    private final Env env;
    private final WaitTime waitTime;
    private final LongAdder ingested;
    private final Account snapshots;
    private final Account bulk;
    private volatile Rates rates = Rates.NONE;

    // The round under way. Guarded by this.
    private final DiskWriteRate control = new DiskWriteRate();
    private EngineWrites engineBefore = new EngineWrites(0, 0, 0);
    private long beganNanos;
    private long appends;
    private double syncNanos;
    private double squaredSyncNanos;

    /// What an engine has written since it was opened.
    ///
    /// @param batchBytes to memtables
    /// @param compactedBytes in flushes and compactions
    /// @param backlog of flushes and compactions, from 0 to 1
    public record EngineWrites(long batchBytes, long compactedBytes, double backlog) {}

    public DiskWriteLimiter(Env env) {
        this.env = env;
        waitTime = env.metrics().waitTime(Limiter.DISK_WRITES, env.clock()::nanos);
        ingested = env.metrics().counter("quorate_raftstore_ingested_bytes_total");
        snapshots = new Account(Rates::snapshots);
        bulk = new Account(Rates::bulk);
        beganNanos = env.clock().nanos();
        env.metrics().gauge("quorate_raftstore_disk_write_limit_bytes", this::limitOrZero);
    }

    /// Returns the account of the snapshots that the store receives and installs.
    public Account snapshots() {
        return snapshots;
    }

    /// Returns the account of the files in log entries: loads, index builds, restores and large commits.
    public Account bulk() {
        return bulk;
    }

    /// Records a write of the log that had this many appends, and was not dominated by bulk entries.
    public synchronized void logSynced(int appended, long nanos) {
        appends += appended;
        syncNanos += nanos;
        squaredSyncNanos += (double) nanos * nanos;
    }

    /// Ends a round, and returns the bytes per second for flushes and compactions. The engine's monitor
    /// calls it four times a second.
    public synchronized long endRound(EngineWrites engine) {
        long now = env.clock().nanos();
        rates =
                control.next(
                        new DiskWriteRate.Round(
                                now - beganNanos,
                                appends,
                                // Weighs each sync by its duration, as arriving commits meet them.
                                syncNanos == 0 ? 0 : squaredSyncNanos / syncNanos,
                                engine.batchBytes() - engineBefore.batchBytes(),
                                engine.compactedBytes() - engineBefore.compactedBytes(),
                                snapshots.roundBytes.sumThenReset(),
                                bulk.roundBytes.sumThenReset(),
                                engine.backlog()));
        engineBefore = engine;
        beganNanos = now;
        appends = 0;
        syncNanos = 0;
        squaredSyncNanos = 0;
        return rates.engine();
    }

    private long limitOrZero() {
        Rates now = rates;
        return now.equals(Rates.NONE) ? 0 : now.limit();
    }

    /// The debt of one kind of writer. Charging and waiting are separate, because a thread that applies
    /// entries must not wait. It charges its file, and the next bulk write waits before the log.
    public final class Account {
        private final ToLongFunction<Rates> rate;
        private final TokenBucket debt = new TokenBucket(env.clock(), BURST_NANOS, WAIT_NANOS_MAX);
        private final LongAdder roundBytes = new LongAdder();

        private Account(ToLongFunction<Rates> rate) {
            this.rate = rate;
        }

        /// Charges bytes that were written to the disk. Never waits.
        public void charge(long bytes) {
            ingested.add(bytes);
            roundBytes.add(bytes);
            Rates now = rates;
            if (!now.equals(Rates.NONE)) {
                debt.charge(bytes, rate.applyAsLong(now));
            }
        }

        /// Waits until the bytes charged so far have passed at the account's rate, but no longer than
        /// the timeout. A cancel ends the wait.
        public void await(long timeoutNanos) {
            long nanos = Math.min(debt.debtNanos(), timeoutNanos);
            if (nanos > 0) {
                try (WaitTime.Wait _ = waitTime.begin()) {
                    Cancellation.sleep(env, nanos);
                }
            }
        }

        /// Waits as [#await(long)] does, without a timeout of the caller's own.
        public void await() {
            await(WAIT_NANOS_MAX);
        }
    }
}
