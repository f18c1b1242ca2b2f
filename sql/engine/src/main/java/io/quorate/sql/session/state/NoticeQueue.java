package io.quorate.sql.session.state;

import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes notices to the client, and queues those that cannot be sent yet: while their statement may still run again, and
/// in a session without a connection, whose owner [takes][#take] them.
public final class NoticeQueue {
    /// A notice with its encoded message, besides its texts.
    private static final int NOTICE_BYTES = 256;

    /// So many notices end a [tentative hold][#holdTentatively].
    private static final int TENTATIVE_MAX = 64;

    private static final int RELAYED_MAX = 1 << 16;

    private final Reservation memory;
    private final long heldBytesMax;
    private List<Notice> notices = new ArrayList<>();
    private @Nullable Consumer<Notice> client;

    /// See [#settleBy].
    private Runnable settling = () -> {};

    /// The number of open calls of [#holding].
    private int holds;

    /// The number of notices that have been sent or taken from the queue.
    private long takenCount;

    /// Null outside a tentative hold.
    private @Nullable Runnable onTentativeOverflow;

    /// The hashes of the notices that other nodes have sent for the running statement.
    private List<Integer> relayed = new ArrayList<>(0);

    /// How many of those its current run has raised.
    private int repeated;

    public NoticeQueue(MemoryAccount account) {
        memory = account.open("a notice");
        heldBytesMax = account.bytesMax() / 2;
    }

    public void sendTo(@Nullable Consumer<Notice> newClient) {
        client = newClient;
    }

    /// Sets what runs before a notice can leave the session. If it throws, the queue is emptied.
    public void settleBy(Runnable beforeEffect) {
        settling = beforeEffect;
    }

    /// Settles now for the notices that the end of the current hold will send, so that it cannot fail.
    public void settleHeld() {
        if (holds == 1 && !notices.isEmpty()) {
            settle();
        }
    }

    private void settle() {
        try {
            settling.run();
        } catch (QuorateException lost) {
            take();
            throw lost;
        }
    }

    /// Queues the notices of `work` until it ends. If the queue fills up, they are sent early, and a retry repeats them.
    public <T> T holding(Supplier<T> work) {
        holds++;
        try {
            return work.get();
        } finally {
            endHold();
        }
    }

    private void endHold() {
        if (--holds > 0 || notices.isEmpty()) {
            return;
        }
        settle();
        if (client != null) {
            take().forEach(client);
        }
    }

    /// Queues a few notices, until [#endTentativeHold].
    ///
    /// @param onOverflow runs before any of them is sent early, and must end the hold
    public void holdTentatively(Runnable onOverflow) {
        holds++;
        onTentativeOverflow = onOverflow;
    }

    public void endTentativeHold() {
        onTentativeOverflow = null;
        endHold();
    }

    public int queued() {
        return notices.size();
    }

    /// Adds a notice of a run on another node, which may yet be discarded.
    public void relay(Notice notice) {
        if (!isRepetition(notice)) {
            enqueue(notice);
            if (relayed.size() < RELAYED_MAX) {
                relayed.add(notice.hashCode());
                repeated++;
            }
        }
    }

    /// The statement runs again. Its notices are dropped as long as they equal those that were relayed.
    public void expectRepetition() {
        repeated = 0;
    }

    /// At the end of the client's statement.
    public void forgetRelayed() {
        if (!relayed.isEmpty()) {
            relayed = new ArrayList<>(0);
            repeated = 0;
        }
    }

    private boolean isRepetition(Notice notice) {
        if (repeated < relayed.size() && relayed.get(repeated) == notice.hashCode()) {
            repeated++;
            return true;
        }
        relayed.subList(repeated, relayed.size()).clear();
        return false;
    }

    /// A statement that runs again raises its notices again.
    public void undoOnRetry(UndoLog undo) {
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                () -> takenCount + notices.size(),
                this::keep);
    }

    public void add(Notice notice) {
        if (!isRepetition(notice)) {
            enqueue(notice);
        }
    }

    private void enqueue(Notice notice) {
        if (onTentativeOverflow != null && notices.size() >= TENTATIVE_MAX) {
            onTentativeOverflow.run();
        }
        long bytes = memory.bytes() + bytesOf(notice);
        if (client == null) {
            if (holds == 0) {
                settle();
            }
            memory.resize(bytes);
            notices.add(notice);
        } else if (holds > 0 && bytes <= heldBytesMax && memory.tryResize(bytes)) {
            notices.add(notice);
        } else {
            if (onTentativeOverflow != null) {
                onTentativeOverflow.run();
            }
            settle();
            take().forEach(client);
            client.accept(notice);
        }
    }

    public List<Notice> take() {
        if (notices.isEmpty()) {
            return List.of();
        }
        List<Notice> taken = notices;
        takenCount += taken.size();
        notices = new ArrayList<>();
        memory.release();
        return taken;
    }

    private void keep(long count) {
        while (notices.size() > Math.max(0, count - takenCount)) {
            memory.resize(memory.bytes() - bytesOf(notices.removeLast()));
        }
    }

    public static long bytesOf(Notice notice) {
        String detail = notice.detail();
        String hint = notice.hint();
        return NOTICE_BYTES
                + 4L
                        * (notice.message().length()
                                + (detail == null ? 0 : detail.length())
                                + (hint == null ? 0 : hint.length()));
    }
}
