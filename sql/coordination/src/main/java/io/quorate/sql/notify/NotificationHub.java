package io.quorate.sql.notify;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers committed notifications to the listeners of one node.
///
/// It reads the log when a committing node announces news, and every second in case an announcement is lost.
public final class NotificationHub {
    private static final Logger log = LoggerFactory.getLogger(NotificationHub.class);

    private static final long POLL_NANOS = 1_000_000_000L;
    private static final long IDLE_NANOS = 3_600 * POLL_NANOS;

    /// A node that cannot read the log for this long ends its listeners, well before unread rows expire.
    private static final long SILENCE_NANOS_MAX = NotificationLog.RETAINED_MILLIS / 2 * 1_000_000;

    private static final Network.Topic<Boolean> NEWS =
            new Network.Topic<>("notifications", Codecs.of(Boolean.class));

    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final NotificationLog stored;
    private final Set<Listener> listeners = new CopyOnWriteArraySet<>();
    private final Mailbox<Boolean> news = new Mailbox<>();
    private volatile boolean stopped;

    /// Guards the fields below, and keeps deliveries in order.
    private final ReentrantLock reading = new ReentrantLock();

    private NotificationLog.Reader reader;
    private long lastReadNanos;
    private boolean started;

    public NotificationHub(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.nodes = nodes;
        this.stored = new NotificationLog(env, transactions, oracle);
        this.reader = stored.reader();
        env.network()
                .listen(
                        NEWS,
                        (_, _) -> {
                            if (!listeners.isEmpty()) {
                                news.post(true);
                            }
                        });
    }

    /// Adds expired notifications to what garbage collection deletes.
    public Graveyard withExpired(Graveyard others) {
        return new Graveyard() {
            @Override
            public List<KeyRange> deadSince(Timestamp safePoint) {
                List<KeyRange> dead = new ArrayList<>(others.deadSince(safePoint));
                KeyRange expired = stored.expired(safePoint);
                if (expired != null) {
                    dead.add(expired);
                }
                return dead;
            }

            @Override
            public void buried(List<KeyRange> ranges) {
                others.buried(ranges);
            }
        };
    }

    public void stop() {
        stopped = true;
        news.post(true);
    }

    NotificationLog stored() {
        return stored;
    }

    /// From its return on, the listener gets what is committed on these channels, and nothing older on the new ones.
    void subscribe(Listener listener, Set<String> channels) {
        reading.lock();
        try {
            if (listeners.isEmpty()) {
                reader = stored.reader();
            }
            deliver();
            listener.setChannels(channels);
            listeners.add(listener);
            if (!started) {
                started = true;
                env.tasks().start("notifications", this::run);
            }
        } finally {
            reading.unlock();
        }
        news.post(true);
    }

    void unsubscribe(Listener listener) {
        listeners.remove(listener);
    }

    /// Tells all nodes that notifications were committed.
    void announce() {
        nodes.get().forEach(node -> env.network().send(node, NEWS, true));
    }

    /// Delivers what has been committed. If the log is unavailable, a later poll does.
    void poll() {
        reading.lock();
        try {
            if (!listeners.isEmpty()) {
                deliver();
            }
        } catch (QuorateException unavailable) {
            if (!stopped) {
                log.warn("notifications not read reason={}", unavailable.message());
            }
            dropListenersIfSilent();
        } finally {
            reading.unlock();
        }
    }

    private void deliver() {
        long startNanos = env.clock().nanos();
        List<NotificationLog.Entry> entries = reader.next();
        dropListenersIfSilent();
        lastReadNanos = startNanos;
        for (NotificationLog.Entry entry : entries) {
            listeners.forEach(listener -> listener.offer(entry));
        }
    }

    private void dropListenersIfSilent() {
        if (env.clock().nanos() - lastReadNanos <= SILENCE_NANOS_MAX) {
            return;
        }
        for (Listener listener : List.copyOf(listeners)) {
            listeners.remove(listener);
            listener.fail(
                    new QuorateException(
                                    ErrorCode.CONNECTION_FAILURE,
                                    "terminating connection because this node could not read notifications for a minute")
                            .withHint("Connect again and repeat LISTEN."));
        }
    }

    private void run() {
        List<Boolean> taken = new ArrayList<>();
        while (!stopped) {
            news.drain(
                    env, taken, Integer.MAX_VALUE, listeners.isEmpty() ? IDLE_NANOS : POLL_NANOS);
            taken.clear();
            long startNanos = env.clock().nanos();
            if (!stopped) {
                env.tasks().attempt("notifications", this::poll);
            }
            // Under a stream of notifications, reading takes at most half of the time.
            env.tasks().sleepNanos(Math.min(env.clock().nanos() - startNanos, POLL_NANOS));
        }
    }
}
