package io.quorate.raftstore.liveness;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import io.quorate.common.internal.Cadence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this store's support of others, and theirs for it, on a thread of its own. Before each time that
/// it asks for support it sends a [Probe] through the Raft loops: if one hangs, the store does not ask, and its leases expire.
/// Another probe also passes the disk and the appliers. It only sets the store's [Pace], so a slow disk costs no lease.
public final class LivenessLoop {
    private static final Logger log = LoggerFactory.getLogger(LivenessLoop.class);
    private static final int EVENTS_MAX = 1024;

    private final Env env;
    private final SupportTimes times;
    private final StoreLiveness liveness;

    private final Store store;
    private final Pace pace;
    private final LongAdder stalls;

    private final Mailbox<Event> mailbox = new Mailbox<>();
    private boolean stopping;

    private long probedNanos;
    private boolean probing;

    /// Whether a probe of the whole store is under way, and up to when its time is counted.
    private boolean isTiming;

    private long timedNanos;

    /// What the loop needs of its store. Called on the loop's thread.
    public interface Store {
        void supportChanged();

        /// @param whenThrough takes the name of the last thread to pass the probe
        void probeLoops(Consumer<String> whenThrough);

        void probeAll(Runnable whenThrough);

        /// Whether what that probe waits for has made progress since the last call.
        boolean hasProbeAdvanced();

        /// Whether it has written bulk entries lately.
        boolean isLoading();

        boolean leadsAnyGroup();

        boolean isRemoved(NodeId node);
    }

    private sealed interface Event {
        record Received(long from, SupportMessage message) implements Event {}

        record Through(String lastThread) implements Event {}

        record Timed() implements Event {}

        record Stop() implements Event {}
    }

    public LivenessLoop(Env env, SupportTimes times, long life, boolean first, Store store) {
        this.env = env;
        this.times = times;
        this.store = store;
        this.liveness =
                new StoreLiveness(
                        times,
                        life,
                        first,
                        env.clock().bootNanos(),
                        env.random()::nextLong,
                        new Sender());
        this.pace = liveness.pace();
        this.stalls = env.metrics().counter("quorate_raftstore_lease_stalls_total");
        env.network()
                .listen(
                        SupportMessage.TOPIC,
                        (from, message) -> mailbox.post(new Event.Received(from.value(), message)));
    }

    private final class Sender implements StoreLiveness.Listener {
        @Override
        public void send(long to, SupportMessage message) {
            env.network()
                    .send(
                            nodeOf(to),
                            SupportMessage.TOPIC,
                            message.answer() ? message.withLag(pace.lagNanos()) : message);
        }

        @Override
        public void changed() {
            store.supportChanged();
        }
    }

    public StoreLiveness liveness() {
        return liveness;
    }

    public Tasks.Task start() {
        return env.tasks().startLoop("raft-liveness", () -> Priority.SYSTEM.run(this::run));
    }

    public void stop() {
        mailbox.post(new Event.Stop());
    }

    private void run() {
        try {
            loop();
        } catch (RuntimeException | Error e) {
            env.halt("the support of other stores failed", e);
        }
    }

    private void loop() {
        List<Event> events = new ArrayList<>();
        long nextAsk = env.clock().bootNanos();
        while (!stopping) {
            long now = env.clock().bootNanos();
            if (now - nextAsk >= 0) {
                reportStall("raft-liveness", now - nextAsk);
                beat(now);
                measure(now);
                nextAsk =
                        env.clock().bootNanos() + Cadence.pauseNanos(env.clock(), times.askNanos());
            }
            long next = Math.min(nextAsk - now, liveness.expire(now) - now);
            events.clear();
            mailbox.drain(env, events, EVENTS_MAX, Math.max(1, next));
            for (Event event : events) {
                switch (event) {
                    case Event.Received(long from, SupportMessage message) ->
                            liveness.receive(from, message, env.clock().bootNanos());
                    case Event.Through(String lastThread) -> {
                        reportStall(lastThread, env.clock().bootNanos() - probedNanos);
                        probing = false;
                        liveness.healthy(true);
                        liveness.ask(env.clock().bootNanos());
                    }
                    case Event.Timed _ -> {
                        compare(env.clock().bootNanos());
                        pace.probeEnded();
                        isTiming = false;
                    }
                    case Event.Stop _ -> stopping = true;
                }
            }
        }
    }

    private void reportStall(String thread, long nanos) {
        if (nanos >= times.countedNanos()) {
            stalls.increment();
            log.warn(
                    "a stall has cost this node its leases thread={} millis={}",
                    thread,
                    nanos / 1_000_000);
        }
    }

    private void beat(long now) {
        if (probing) {
            if (now - probedNanos >= times.givenNanos()) {
                liveness.healthy(false);
            }
            return;
        }
        probing = true;
        probedNanos = now;
        store.probeLoops(thread -> mailbox.post(new Event.Through(thread)));
    }

    private void measure(long now) {
        compare(now);
        List<Long> others =
                liveness.peers().stream()
                        .filter(peer ->
                                peer != env.node().value() && !store.isRemoved(nodeOf(peer)))
                        .toList();
        pace.measure(others, store::leadsAnyGroup);
        env.metrics().setSlowness(pace.slowness());
        if (!isTiming) {
            isTiming = true;
            store.probeAll(() -> mailbox.post(new Event.Timed()));
        }
    }

    private void compare(long now) {
        boolean hasAdvanced = store.hasProbeAdvanced();
        if (isTiming) {
            pace.probeWaited(now - timedNanos, hasAdvanced);
        }
        timedNanos = now;
        if (pace.compare(now, store.isLoading())) {
            store.supportChanged();
        }
    }

    private static NodeId nodeOf(long store) {
        return new NodeId(Math.toIntExact(store));
    }
}
