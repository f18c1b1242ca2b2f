package io.quorate.sql.notify;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session.Notification;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The LISTEN, UNLISTEN and NOTIFY commands of one session, which take effect at commit. For the session's thread.
public final class SessionChannels {
    private static final int CHANNEL_BYTES_MAX = 63;
    private static final int PAYLOAD_BYTES_MAX = 7_999;
    private static final int CHANNEL_BYTES = 256;

    /// As [Listener#bytesOf] counts them; the encoded row is then below the limit for a stored row.
    private static final long PENDING_BYTES_MAX = 10 << 20;

    private final NotificationHub hub;
    private final long database;
    private final IntSupplier processId;
    private final Listener listener;
    private final Reservation memory;
    private final List<Command> pending = new ArrayList<>();
    private final Set<Notification> notifications = new LinkedHashSet<>();
    private long pendingBytes;
    private Set<String> channels = Set.of();

    private sealed interface Command {
        record Listen(String channel) implements Command {}

        /// @param channel null for all
        record Unlisten(@Nullable String channel) implements Command {}

        record Notify(Notification notification) implements Command {}
    }

    public SessionChannels(
            NotificationHub hub,
            long database,
            IntSupplier processId,
            Client client,
            Reservation memory) {
        this.hub = hub;
        this.database = database;
        this.processId = processId;
        this.listener = new Listener(database, client);
        this.memory = memory;
    }

    public void listen(String channel) {
        add(new Command.Listen(channel));
    }

    /// @param channel null for all
    public void unlisten(@Nullable String channel) {
        if (!channels.isEmpty() || !pending.isEmpty()) {
            add(new Command.Unlisten(channel));
        }
    }

    /// A repetition within the transaction is dropped.
    public void send(String channel, String payload) {
        if (channel.isEmpty()) {
            throw invalid("channel name cannot be empty");
        }
        if (ByteSlice.utf8(channel).length() > CHANNEL_BYTES_MAX) {
            throw invalid("channel name too long");
        }
        if (payload.length() > PAYLOAD_BYTES_MAX
                || ByteSlice.utf8(payload).length() > PAYLOAD_BYTES_MAX) {
            throw invalid("payload string too long");
        }
        Notification notification = new Notification(processId.getAsInt(), channel, payload);
        if (!notifications.contains(notification)) {
            add(new Command.Notify(notification));
            notifications.add(notification);
        }
    }

    /// Those that the commit will send, in order.
    public List<Notification> unsent() {
        return List.copyOf(notifications);
    }

    /// The channels that it listens on, in the order of their LISTEN.
    public List<String> listening() {
        return List.copyOf(channels);
    }

    /// Throws if the session may have missed notifications; its connection must end then.
    public List<Notification> take() {
        return channels.isEmpty() ? List.of() : listener.take();
    }

    /// The argument for [#rollbackTo] that undoes later commands.
    public int mark() {
        return pending.size();
    }

    public void rollbackTo(int mark) {
        if (pending.size() <= mark) {
            return;
        }
        while (pending.size() > mark) {
            Command command = pending.removeLast();
            pendingBytes -= bytesOf(command);
            if (command instanceof Command.Notify(Notification notification)) {
                notifications.remove(notification);
            }
        }
        memory.resize(pendingBytes + (long) CHANNEL_BYTES * channels.size());
    }

    /// Carries out the commands atomically with a commit. They stay pending if it fails.
    ///
    /// @param transaction null if none has begun
    /// @param commit commits it, at a timestamp not after the given limit, which is asked again only when it is too early
    public void commit(@Nullable Transaction transaction, Consumer<Supplier<Timestamp>> commit) {
        if (pending.isEmpty()) {
            commit.accept(() -> Timestamp.MAX);
            return;
        }
        Set<String> after = channelsAfterCommit();
        try {
            // Before the commit, so that the session gets its own notifications.
            if (!channels.containsAll(after)) {
                Set<String> both = new HashSet<>(channels);
                both.addAll(after);
                hub.subscribe(listener, both);
            }
            commitNotifications(transaction, commit);
            channels = after;
        } finally {
            listener.setChannels(channels);
            if (channels.isEmpty()) {
                hub.unsubscribe(listener);
            }
        }
        if (!notifications.isEmpty()) {
            hub.announce();
        }
        if (notifications.stream().anyMatch(each -> after.contains(each.channel()))) {
            Cancellation.ignore(hub::poll);
        }
        rollbackTo(0);
    }

    public void close() {
        hub.unsubscribe(listener);
    }

    private void commitNotifications(
            @Nullable Transaction transaction, Consumer<Supplier<Timestamp>> commit) {
        if (notifications.isEmpty()) {
            commit.accept(() -> Timestamp.MAX);
        } else if (transaction != null && transaction.hasWrites()) {
            commit.accept(hub.stored().append(transaction, database, notifications));
        } else {
            // A read-only transaction may notify, but cannot carry the row.
            commit.accept(() -> Timestamp.MAX);
            hub.stored().publish(database, notifications);
        }
    }

    private Set<String> channelsAfterCommit() {
        Set<String> after = new LinkedHashSet<>(channels);
        for (Command command : pending) {
            if (command instanceof Command.Listen(String channel)) {
                after.add(channel);
            } else if (command instanceof Command.Unlisten unlisten) {
                if (unlisten.channel() == null) {
                    after.clear();
                } else {
                    after.remove(unlisten.channel());
                }
            }
        }
        return after;
    }

    private void add(Command command) {
        long bytes = bytesOf(command);
        if (pendingBytes + bytes > PENDING_BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the notifications of this transaction exceed 10 MiB")
                    .withHint("Send fewer per transaction, or keep the data in a table.");
        }
        memory.grow(bytes);
        pendingBytes += bytes;
        pending.add(command);
    }

    private static long bytesOf(Command command) {
        return command instanceof Command.Notify(Notification notification)
                ? Listener.bytesOf(notification)
                : CHANNEL_BYTES;
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
