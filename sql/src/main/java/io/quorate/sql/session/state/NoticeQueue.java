package io.quorate.sql.session.state;

import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The notices that the client has not been sent yet.
public final class NoticeQueue {
    /// A notice with its encoded message, besides its texts.
    private static final int NOTICE_BYTES = 256;

    private final Reservation memory;
    private List<Notice> notices = new ArrayList<>();

    public NoticeQueue(MemoryAccount account) {
        memory = account.open("a notice");
    }

    /// A statement that runs again raises its notices again.
    public void undoOnRetry(UndoLog undo) {
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                () -> notices.size(),
                this::keep);
    }

    public void add(Notice notice) {
        memory.grow(bytesOf(notice));
        notices.add(notice);
    }

    public List<Notice> take() {
        if (notices.isEmpty()) {
            return List.of();
        }
        List<Notice> taken = notices;
        notices = new ArrayList<>();
        memory.release();
        return taken;
    }

    private void keep(int count) {
        while (notices.size() > count) {
            memory.resize(memory.bytes() - bytesOf(notices.removeLast()));
        }
    }

    private static long bytesOf(Notice notice) {
        String detail = notice.detail();
        return NOTICE_BYTES
                + 4L * (notice.message().length() + (detail == null ? 0 : detail.length()));
    }
}
