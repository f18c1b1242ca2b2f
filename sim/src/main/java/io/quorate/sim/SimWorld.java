package io.quorate.sim;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.sim.scheduler.Scheduler;
import io.quorate.sim.scheduler.Trace;
import io.quorate.sim.scheduler.Watchdog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A world made from one seed: machines, a network, one clock. See the package for how it runs.
///
/// The thread that makes a world also runs it and is not part of it: it prepares, runs, judges, and
/// may do between two runs whatever a fault may do at any moment. Worlds share nothing: several
/// threads may each run their own.
///
/// A run fails with an AssertionError that names the seed when a thread of the world ends with an
/// exception, waits in a way that the seed does not decide, or is woken from outside.
public final class SimWorld implements AutoCloseable {
    /// The node whose threads are the test's own: clients that need no machine, faults.
    private static final NodeId SELF = new NodeId(Integer.MAX_VALUE);

    private final long seed;
    private final SimRandom random;
    private final Trace trace = new Trace();
    private final Scheduler scheduler;
    private final SimNetwork network;
    private final Watchdog watchdog;
    private final Map<NodeId, SimMachine> machines = new TreeMap<>();
    private final List<Halt> halts = new ArrayList<>();

    /// A node stopped itself: whether rightly is the test's to say.
    public record Halt(NodeId node, long atNanos, String reason, Throwable cause) {}

    /// The shortcuts that nodes decline every other time.
    private final Set<Shortcut> unreliable = EnumSet.noneOf(Shortcut.class);

    private final Set<Shortcut> declined = EnumSet.of(Shortcut.KNOWN_PREDECESSOR);

    private final SimRandom shortcutRandom;

    public SimWorld(long seed) {
        this.seed = seed;
        this.random = new SimRandom(seed);
        this.scheduler = new Scheduler(seed, random("scheduler"), trace);
        this.network =
                new SimNetwork(scheduler, trace, random("network"), random("codecs").chance(0.5));
        this.shortcutRandom = random("shortcuts");
        this.watchdog = new Watchdog(scheduler, seed);
        machine(SELF).start();
    }

    public long seed() {
        return seed;
    }

    /// A stream of chance for one purpose of the test.
    public SimRandom random(String purpose) {
        return random.fork(purpose);
    }

    /// With every fourth seed, makes the nodes decline some of their shortcuts at random.
    public void varyShortcuts() {
        for (Shortcut shortcut : Shortcut.values()) {
            if (seed % 4 == 3
                    && shortcut != Shortcut.KNOWN_PREDECESSOR
                    && shortcutRandom.chance(0.6)) {
                unreliable.add(shortcut);
            }
        }
    }

    /// With every other seed, makes the nodes give even short values keys of their own.
    public void varyLongValues() {
        if (seed % 2 == 1) {
            decline(Shortcut.INLINE_VALUES);
        }
    }

    /// With every third seed, makes the nodes spread even small scans over the replicas.
    public void varyScans() {
        if (seed % 3 == 0) {
            decline(Shortcut.LEADER_SCAN);
        }
    }

    /// Makes the nodes always decline a shortcut.
    public void decline(Shortcut shortcut) {
        declined.add(shortcut);
    }

    /// Makes the nodes take a shortcut that they would decline. [Shortcut#KNOWN_PREDECESSOR] is
    /// declined from the start, so that every simulation checks it.
    public void allow(Shortcut shortcut) {
        declined.remove(shortcut);
    }

    boolean allows(Shortcut shortcut) {
        return !declined.contains(shortcut)
                && (!unreliable.contains(shortcut) || shortcutRandom.chance(0.5));
    }

    /// Nanoseconds since the world began.
    public long nowNanos() {
        return scheduler.nowNanos();
    }

    /// How many times a thread was given its turn.
    public long steps() {
        return scheduler.steps();
    }

    /// The virtual time so far in which no thread could run.
    public long idleNanos() {
        return nowNanos() - steps() * Scheduler.STEP_NANOS;
    }

    /// Equal for two runs exactly if the same happened in both.
    public long traceHash() {
        return trace.hash();
    }

    /// The machine of that node, made when first asked for, and down until started.
    public SimMachine machine(NodeId node) {
        return machines.computeIfAbsent(node, id -> new SimMachine(this, id));
    }

    public SimNetwork network() {
        return network;
    }

    /// What the test's own threads inside the world use; never crashes.
    public Env env() {
        return machine(SELF).env();
    }

    /// The nodes that stopped themselves so far, in order.
    public List<Halt> halts() {
        return List.copyOf(halts);
    }

    /// Marks something of the test's own in the trace.
    public void note(String what, long first, long second) {
        trace.add(Trace.Kind.NOTE, nowNanos(), what, first, second);
    }

    /// Has `action` done on the running thread, between two steps, when that time has passed.
    public void after(Duration delay, Runnable action) {
        scheduler.after(delay.toNanos(), action);
    }

    /// Tells a listener why the run hangs, instead of printing that with the stacks. The listener runs on
    /// another thread, since the world's own may never return.
    public void reportHangTo(Consumer<String> listener) {
        watchdog.reportTo(listener);
    }

    /// Runs until `until` holds, asking before each step; false if `most` passed first.
    public boolean runUntil(BooleanSupplier until, Duration most) {
        watchdog.running(true);
        try {
            return scheduler.run(until, nowNanos() + most.toNanos());
        } finally {
            watchdog.running(false);
        }
    }

    /// Runs for that long.
    public void runFor(Duration time) {
        boolean stopped = runUntil(() -> false, time);
        if (stopped) {
            throw new AssertionError("a run without an end stopped before its time");
        }
    }

    /// Runs `body` on a thread of `env` and the world until the body returned. Fails after an hour of
    /// virtual time.
    public <T> T call(Env env, Supplier<T> body) {
        Promise<T> result = new Promise<>();
        env.tasks().start("call", () -> result.complete(body.get()));
        runUntil(result::isDone, Duration.ofHours(1));
        T value = result.peek();
        if (value == null) {
            throw new AssertionError(scheduler.describe("a call did not return within an hour"));
        }
        return value;
    }

    /// As [#call], for a body without a result.
    public void run(Env env, Runnable body) {
        call(
                env,
                () -> {
                    body.run();
                    return true;
                });
    }

    /// Ends everything that still runs.
    @Override
    public void close() {
        watchdog.close();
        for (SimMachine machine : machines.values()) {
            if (machine.up()) {
                machine.kill();
            }
        }
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Trace trace() {
        return trace;
    }

    void recordHalt(Halt halt) {
        halts.add(halt);
    }
}
