package io.quorate.raftstore.liveness;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this store's support of others, and theirs for it, on a thread of its own. Before each time that
/// it asks for support it sends a [Probe] round: a store in which something hangs does not ask, and so
/// loses its leaders to others within the time that support lasts.
public final class LivenessLoop {
    private static final Logger log = LoggerFactory.getLogger(LivenessLoop.class);
    private static final int EVENTS_MAX = 1024;

    private final Env env;
    private final SupportTimes times;
    private final StoreLiveness liveness;

    /// Sends a probe through the store, which ends in calling what it is given.
    private final Consumer<Consumer<String>> prober;

    private final Mailbox<Event> mailbox = new Mailbox<>();
    private boolean stopping;

    private long probedNanos;
    private boolean probing;

    private sealed interface Event {
        record Received(long from, SupportMessage message) implements Event {}

        record Through(String lastThread) implements Event {}

        record Stop() implements Event {}
    }

    /// @param changed called when the support changed, on this loop's thread
    public LivenessLoop(
            Env env,
            SupportTimes times,
            long life,
            boolean first,
            Runnable changed,
            Consumer<Consumer<String>> prober) {
        this.env = env;
        this.times = times;
        this.prober = prober;
        this.liveness =
                new StoreLiveness(
                        times,
                        life,
                        first,
                        env.clock().bootNanos(),
                        env.random()::nextLong,
                        new Sender(changed));
        env.network()
                .listen(
                        SupportMessage.TOPIC,
                        (from, message) -> mailbox.post(new Event.Received(from.value(), message)));
    }

    private final class Sender implements StoreLiveness.Listener {
        private final Runnable changed;

        Sender(Runnable changed) {
            this.changed = changed;
        }

        @Override
        public void send(long store, SupportMessage message) {
            env.network().send(new NodeId(Math.toIntExact(store)), SupportMessage.TOPIC, message);
        }

        @Override
        public void changed() {
            changed.run();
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
                nextAsk = now + times.askNanos();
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
                    case Event.Stop _ -> stopping = true;
                }
            }
        }
    }

    private void reportStall(String thread, long nanos) {
        if (nanos >= times.countedNanos()) {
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
        prober.accept(thread -> mailbox.post(new Event.Through(thread)));
    }
}
