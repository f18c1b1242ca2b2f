package io.quorate.sql.notify;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session.Notification;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The channels of one session and the notifications that its client has not been sent yet. For any thread.
final class Listener {
    private static final long QUEUED_BYTES_MAX = 64 << 20;
    private static final int NOTIFICATION_BYTES = 96;

    private final long database;
    private final Client client;
    private Set<String> channels = Set.of();
    private List<Notification> queue = new ArrayList<>();
    private long queuedBytes;
    private @Nullable QuorateException failure;

    Listener(long database, Client client) {
        this.database = database;
        this.client = client;
    }

    /// The heap that a notification takes, at most.
    static long bytesOf(Notification notification) {
        return NOTIFICATION_BYTES
                + 2L * (notification.channel().length() + notification.payload().length());
    }

    synchronized void setChannels(Set<String> wanted) {
        channels = wanted;
        queue.removeIf(each -> !wanted.contains(each.channel()));
        queuedBytes = queue.stream().mapToLong(Listener::bytesOf).sum();
    }

    void offer(NotificationLog.Entry entry) {
        if (entry.database() == database && enqueue(entry.notifications())) {
            client.wake();
        }
    }

    /// Returns whether the session has to be woken.
    private synchronized boolean enqueue(List<Notification> notifications) {
        if (failure != null) {
            return false;
        }
        boolean wasEmpty = queue.isEmpty();
        for (Notification notification : notifications) {
            if (channels.contains(notification.channel())) {
                queue.add(notification);
                queuedBytes += bytesOf(notification);
            }
        }
        if (queuedBytes > QUEUED_BYTES_MAX) {
            setFailure(
                    new QuorateException(
                                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                                    "terminating connection because more than 64 MiB of notifications wait for it")
                            .withHint(
                                    "A listening session must read its connection and keep its transactions short."));
            return true;
        }
        return wasEmpty && !queue.isEmpty();
    }

    /// It may have missed notifications, so its session has to end.
    void fail(QuorateException reason) {
        setFailure(reason);
        client.wake();
    }

    private synchronized void setFailure(QuorateException reason) {
        failure = reason;
        queue = new ArrayList<>();
        queuedBytes = 0;
    }

    synchronized List<Notification> take() {
        if (failure != null) {
            throw failure;
        }
        List<Notification> taken = queue;
        queue = new ArrayList<>();
        queuedBytes = 0;
        return taken;
    }
}
