package io.quorate.sql.monitor;

import io.quorate.common.env.Clock;
import io.quorate.common.trace.Breakdown;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.explain.PlanPrinter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The totals of the statements that ran on this node. When it is full, the tenth that ran least recently is dropped.
/// For any thread.
final class StatementTable {
    static final int ENTRIES_MAX = 1_000;
    private static final int STRIPES = 8;

    private static final int PLAN_CHARS_MAX = 4 << 10;

    /// The plan of a longer statement may be costly to print.
    private static final int PLANNED_SQL_CHARS_MAX = 16 << 10;

    private static final long PLAN_AGE_NANOS_MAX = 10_000_000_000L;

    private final Clock clock;
    private final LongAdder evictions;

    /// Entries are added and removed under this table's monitor.
    private final Map<StatementKey, Entry> entries = new ConcurrentHashMap<>();

    private volatile @Nullable BiConsumer<@Nullable StatementTotals, StatementTotals> listener;

    StatementTable(Clock clock, LongAdder evictions) {
        this.clock = clock;
        this.evictions = evictions;
    }

    void add(StatementRun run) {
        Entry entry = entries.get(run.key());
        long nowNanos = clock.nanos();
        if (entry == null) {
            entry =
                    insert(
                            new Entry(
                                    run.key(),
                                    new NormalizedStatement(run.sql()).text(),
                                    nowNanos));
        }
        if (entry.add(run, nowNanos) && run.plan() != null) {
            entry.plan = planOf(run);
        }
    }

    /// Without constants; empty if the run has none, or if its statement is too long.
    static String planOf(StatementRun run) {
        PhysicalPlan plan = run.plan();
        return plan == null || run.sql().length() > PLANNED_SQL_CHARS_MAX
                ? ""
                : NormalizedStatement.limit(
                        String.join("\n", PlanPrinter.withoutConstants(plan)), PLAN_CHARS_MAX);
    }

    /// Null if the statement has been evicted.
    @Nullable String textOf(StatementKey key) {
        Entry entry = entries.get(key);
        return entry == null ? null : entry.query;
    }

    List<StatementTotals> totals() {
        return entries.values().stream().map(Entry::totals).toList();
    }

    /// See [StatementMonitor#onChange].
    void onChange(BiConsumer<@Nullable StatementTotals, StatementTotals> newListener) {
        listener = newListener;
    }

    /// See [StatementMonitor#reportChanges].
    void reportChanges() {
        entries.values().forEach(this::report);
    }

    private void report(Entry entry) {
        BiConsumer<@Nullable StatementTotals, StatementTotals> changes = listener;
        if (changes != null) {
            entry.report(changes);
        }
    }

    private void remove(StatementKey key) {
        Entry removed = entries.remove(key);
        if (removed != null) {
            report(removed);
        }
    }

    /// @param pattern a field that is 0 matches everything
    synchronized void reset(StatementKey pattern) {
        entries.keySet().stream()
                .filter(key ->
                        (pattern.user() == 0 || pattern.user() == key.user())
                                && (pattern.database() == 0 || pattern.database() == key.database())
                                && (pattern.queryId() == 0 || pattern.queryId() == key.queryId()))
                .forEach(this::remove);
    }

    private synchronized Entry insert(Entry fresh) {
        Entry raced = entries.get(fresh.key);
        if (raced != null) {
            return raced;
        }
        if (entries.size() >= ENTRIES_MAX) {
            // Sorts copies: the times change meanwhile.
            entries.values().stream()
                    .map(entry -> Map.entry(entry.key, entry.usedNanos() - fresh.usedNanos()))
                    .sorted(Comparator.comparingLong(Map.Entry::getValue))
                    .limit(ENTRIES_MAX / 10)
                    .forEach(oldest -> remove(oldest.getKey()));
            evictions.add(ENTRIES_MAX / 10);
        }
        entries.put(fresh.key, fresh);
        return fresh;
    }

    private static final class Entry {
        final StatementKey key;
        final String query;
        volatile String plan = "";
        private final AtomicLong planDueNanos;

        /// Guarded by this.
        private @Nullable StatementTotals reported;

        /// One until two threads collide, and then one for each stripe of threads.
        private volatile List<Counters> stripes;

        Entry(StatementKey key, String query, long nowNanos) {
            this.key = key;
            this.query = query;
            planDueNanos = new AtomicLong(nowNanos);
            stripes = List.of(new Counters(nowNanos));
        }

        /// Returns whether the caller is to print the run's plan.
        boolean add(StatementRun run, long nowNanos) {
            List<Counters> all = stripes;
            Counters counters = all.get((int) (Thread.currentThread().threadId() % all.size()));
            if (!counters.lock.tryLock()) {
                if (all.size() == 1) {
                    addStripes(nowNanos);
                }
                counters.lock.lock();
            }
            try {
                counters.add(run, nowNanos);
            } finally {
                counters.lock.unlock();
            }
            long dueNanos = planDueNanos.get();
            return !run.hasFailed()
                    && nowNanos - dueNanos >= 0
                    && run.sql().length() <= PLANNED_SQL_CHARS_MAX
                    && planDueNanos.compareAndSet(dueNanos, nowNanos + PLAN_AGE_NANOS_MAX);
        }

        private synchronized void addStripes(long nowNanos) {
            stripes =
                    Stream.concat(stripes.stream(), Stream.generate(() -> new Counters(nowNanos)))
                            .limit(STRIPES)
                            .toList();
        }

        synchronized void report(BiConsumer<@Nullable StatementTotals, StatementTotals> changes) {
            StatementTotals now = totals();
            if (!now.equals(reported)) {
                changes.accept(reported, now);
                reported = now;
            }
        }

        long usedNanos() {
            long latest = stripes.getFirst().usedNanos;
            for (Counters each : stripes) {
                latest += Math.max(0, each.usedNanos - latest);
            }
            return latest;
        }

        StatementTotals totals() {
            return stripes.stream()
                    .map(each -> each.totals(this))
                    .reduce(StatementTotals::plus)
                    .orElseThrow();
        }
    }

    private static final class Counters {
        volatile long usedNanos;

        /// Guards the fields below.
        final ReentrantLock lock = new ReentrantLock();

        private final Timing.Builder planning = new Timing.Builder();
        private final Timing.Builder execution = new Timing.Builder();
        private long rows;
        private long errors;
        private long roundTrips;
        private long lockNanos;
        private long readNanos;
        private long commitNanos;
        private long keysRead;
        private long restarts;

        Counters(long nowNanos) {
            usedNanos = nowNanos;
        }

        void add(StatementRun run, long nowNanos) {
            usedNanos = nowNanos;
            if (run.planningNanos() >= 0) {
                planning.add(run.planningNanos());
            }
            Breakdown spent = run.cost().breakdown();
            lockNanos += spent.lockNanos();
            readNanos += spent.readNanos();
            commitNanos += spent.commitNanos() + spent.replicationNanos() + spent.diskNanos();
            keysRead += spent.keysRead();
            restarts += spent.restarts();
            if (run.hasFailed()) {
                errors++;
                return;
            }
            execution.add(run.cost().executionNanos());
            rows += run.rows();
            roundTrips += run.cost().roundTrips();
        }

        StatementTotals totals(Entry entry) {
            lock.lock();
            try {
                return new StatementTotals(
                        entry.key,
                        entry.query,
                        entry.plan,
                        planning.build(),
                        execution.build(),
                        rows,
                        errors,
                        roundTrips,
                        new StatementTotals.Work(
                                lockNanos, readNanos, commitNanos, keysRead, restarts));
            } finally {
                lock.unlock();
            }
        }
    }
}
