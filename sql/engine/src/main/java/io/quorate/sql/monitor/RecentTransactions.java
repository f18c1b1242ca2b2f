package io.quorate.sql.monitor;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.internal.trace.LockWait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The transactions of this node's sessions that are open or have ended lately, among which waiters find their holders. For any thread.
final class RecentTransactions {
    /// A transaction that lasted this long is remembered even if it locked no row, and short ones do not evict it.
    static final long LONG_NANOS = 20_000_000;

    static final Service<List<Question>, List<Answer>> SERVICE =
            new Service<>(
                    "recent-transactions",
                    Codecs.versioned(1, Codecs.list(Question.class)),
                    Codecs.versioned(1, Codecs.list(Answer.class)));

    private final Clock clock;
    private final StatementTable table;
    private final Map<Integer, SessionRecorder> sessions = new ConcurrentSkipListMap<>();
    private final Ring shortOnes = new Ring(4_096);
    private final Ring longOnes = new Ring(1_024);

    /// @param holder as in [Wait]
    /// @param ageNanos for a holder that is known by its process id: how long ago the waiter began
    record Question(boolean isForRow, long holder, long ageNanos) {}

    record Answer(Question question, LockWait.Holder holder) {}

    RecentTransactions(Clock clock, StatementTable table) {
        this.clock = clock;
        this.table = table;
    }

    void open(int processId, SessionRecorder session) {
        sessions.put(processId, session);
    }

    void close(int processId, SessionRecorder session) {
        sessions.remove(processId, session);
    }

    @Nullable SessionRecorder session(int processId) {
        return sessions.get(processId);
    }

    void add(TransactionNote ended, long nowNanos) {
        (ended.nanos(nowNanos) >= LONG_NANOS ? longOnes : shortOnes).add(ended);
    }

    /// Leaves out the questions about holders that are unknown here.
    List<Answer> answer(List<Question> questions) {
        long nowNanos = clock.nanos();
        List<TransactionNote> notes = new ArrayList<>();
        Map<Long, TransactionNote> byStart = new HashMap<>();
        // The open ones come first, since one that ends meanwhile is then in a ring.
        for (SessionRecorder session : sessions.values()) {
            TransactionNote open = session.note();
            notes.add(open);
            byStart.put(session.lockingTransaction(), open);
        }
        longOnes.addTo(notes);
        shortOnes.addTo(notes);
        for (TransactionNote note : notes) {
            for (long start : note.starts()) {
                byStart.put(start, note);
            }
        }
        List<Answer> answers = new ArrayList<>();
        for (Question question : questions) {
            TransactionNote note =
                    question.isForRow()
                            ? byStart.get(question.holder())
                            : longestOfSession(notes, question, nowNanos);
            LockWait.Holder holder =
                    note == null ? null : note.describe(table, question.isForRow(), nowNanos);
            if (holder != null) {
                answers.add(new Answer(question, holder));
            }
        }
        return answers;
    }

    private static @Nullable TransactionNote longestOfSession(
            List<TransactionNote> notes, Question question, long nowNanos) {
        return notes.stream()
                .filter(note -> note.ranSince(question.holder(), nowNanos - question.ageNanos()))
                .max(Comparator.comparingLong(note -> note.nanos(nowNanos)))
                .orElse(null);
    }

    /// Takes no lock, since every writing transaction passes here.
    private static final class Ring {
        private final AtomicReferenceArray<@Nullable TransactionNote> slots;
        private final AtomicLong count = new AtomicLong();

        Ring(int length) {
            slots = new AtomicReferenceArray<>(length);
        }

        void add(TransactionNote note) {
            slots.set((int) (count.getAndIncrement() % slots.length()), note);
        }

        void addTo(List<TransactionNote> notes) {
            for (int i = 0; i < slots.length(); i++) {
                TransactionNote note = slots.get(i);
                if (note != null) {
                    notes.add(note);
                }
            }
        }
    }
}
