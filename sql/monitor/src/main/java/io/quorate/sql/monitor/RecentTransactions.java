package io.quorate.sql.monitor;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.internal.trace.LockWait;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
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

    private record Subject(TransactionNote note, boolean ofRows) {}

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
        long[] wanted =
                questions.stream()
                        .filter(Question::isForRow)
                        .mapToLong(Question::holder)
                        .sorted()
                        .toArray();
        for (TransactionNote note : notes) {
            note.enterUnder(wanted, byStart);
        }
        // A long queue asks thousands of questions, and most are about the same few holders.
        Map<Long, NavigableMap<Long, TransactionNote>> bySession =
                longestByAge(notes, questions, nowNanos);
        Map<Subject, LockWait.@Nullable Holder> described = new HashMap<>();
        List<Answer> answers = new ArrayList<>();
        for (Question question : questions) {
            TransactionNote note =
                    question.isForRow()
                            ? byStart.get(question.holder())
                            : atAge(bySession.get(question.holder()), question.ageNanos());
            LockWait.Holder holder =
                    note == null
                            ? null
                            : described.computeIfAbsent(
                                    new Subject(note, question.isForRow()),
                                    each -> each.note().describe(table, each.ofRows(), nowNanos));
            if (holder != null) {
                answers.add(new Answer(question, holder));
            }
        }
        return answers;
    }

    /// For each session that is asked about, and by age: its longest transaction that has been over for no longer than that.
    private static Map<Long, NavigableMap<Long, TransactionNote>> longestByAge(
            List<TransactionNote> notes, List<Question> questions, long nowNanos) {
        Map<Long, NavigableMap<Long, TransactionNote>> bySession = new TreeMap<>();
        for (Question question : questions) {
            if (!question.isForRow()) {
                bySession.putIfAbsent(question.holder(), new TreeMap<>());
            }
        }
        if (bySession.isEmpty()) {
            return bySession;
        }
        for (TransactionNote note : notes) {
            Map<Long, TransactionNote> byAge = bySession.get((long) note.processId());
            if (byAge != null) {
                byAge.merge(
                        note.ageNanos(nowNanos),
                        note,
                        (one, other) -> longer(one, other, nowNanos));
            }
        }
        for (Map<Long, TransactionNote> byAge : bySession.values()) {
            TransactionNote longest = null;
            for (Map.Entry<Long, TransactionNote> entry : byAge.entrySet()) {
                longest = longer(longest, entry.getValue(), nowNanos);
                entry.setValue(longest);
            }
        }
        return bySession;
    }

    private static TransactionNote longer(
            @Nullable TransactionNote one, TransactionNote other, long nowNanos) {
        return one != null && one.nanos(nowNanos) >= other.nanos(nowNanos) ? one : other;
    }

    private static @Nullable TransactionNote atAge(
            @Nullable NavigableMap<Long, TransactionNote> byAge, long ageNanos) {
        Map.Entry<Long, TransactionNote> entry = byAge == null ? null : byAge.floorEntry(ageNanos);
        return entry == null ? null : entry.getValue();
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
