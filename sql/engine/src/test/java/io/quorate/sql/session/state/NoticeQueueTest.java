package io.quorate.sql.session.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoticeQueueTest {
    private final MemoryPool pool = new MemoryPool("session state", 1 << 20, null);
    private final NoticeQueue queue = new NoticeQueue(new MemoryAccount(pool));
    private final UndoLog undo = new UndoLog();
    private final List<String> sent = new ArrayList<>();

    NoticeQueueTest() {
        queue.undoOnRetry(undo);
        queue.sendTo(notice -> sent.add(notice.message()));
    }

    @Test
    void onlyTheLastRunOfAStatementIsSent() {
        raise("before");
        queue.holding(() -> {
            UndoLog.Mark mark = undo.mark(UndoLog.Scope.ROW_RETRY);
            queue.holding(() -> raise("first run"));
            mark.restore();
            return raise("second run");
        });
        assertThat(sent).containsExactly("before", "second run");
    }

    @Test
    void aFullQueueIsSentInOrderAndLaterRetriesStillUndo() {
        List<String> raised = new ArrayList<>();
        queue.holding(() -> {
            for (int i = 0; i < 10_000; i++) {
                raised.add(raise("row " + i));
            }
            UndoLog.Mark mark = undo.mark(UndoLog.Scope.ROW_RETRY);
            raise("undone");
            mark.restore();
            return raised.add(raise("last"));
        });
        assertThat(sent).isEqualTo(raised);
        assertThat(pool.heldBytes()).isZero();
    }

    private String raise(String message) {
        queue.add(new Notice("NOTICE", "00000", message, null, null));
        return message;
    }
}
