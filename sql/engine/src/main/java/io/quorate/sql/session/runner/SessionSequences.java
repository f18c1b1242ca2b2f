package io.quorate.sql.session.runner;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.sequence.SequenceCache;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The sequence functions of a session, with the values that it drew last.
public final class SessionSequences {
    /// A session with more values of `currval` forwards only the last.
    private static final int FORWARDED_MAX = 32;

    /// The most ranges in a journal. Later values are not recorded, and leave a gap if their statement runs again.
    private static final int JOURNAL_MAX = 4_096;

    private final Sequences sequences;
    private final SessionScope session;
    private final SequenceCache cache;
    private final SortedMap<Long, Long> currentValues = new TreeMap<>();

    /// In a delegate, the gateway's values of `currval`. Those in `currentValues` override them.
    private Map<Long, Long> inheritedValues = Map.of();

    /// The sequence of `lastval`; 0 for none.
    private long lastOid;

    /// How many values are about to be drawn, and the type that they are cast to.
    private int expectedValues;

    private SqlType expectedType = SqlType.INT8;

    /// The values that `nextval` has returned since [#startJournal]; null before.
    private @Nullable List<Values> journal;

    /// False in a sibling leaf, whose values would be out of order.
    private boolean mayDraw = true;

    public SessionSequences(Sequences sequences, SessionScope session) {
        this.sequences = sequences;
        this.session = session;
        cache = new SequenceCache(sequences, session.transactions().block()::isInRoutine);
    }

    /// Forgets the values of `currval` and `lastval`.
    public void discard() {
        currentValues.clear();
        inheritedValues = Map.of();
        cache.clear();
        lastOid = 0;
    }

    // Forwarding.

    /// What a gateway sends. A statement that misses a value of `currval` fails at the delegate, and so comes back.
    public SequenceState state(Schema schema) {
        return stateWith(
                currentValues.size() > FORWARDED_MAX
                        ? currentValues.subMap(lastOid, lastOid + 1)
                        : currentValues,
                schema);
    }

    /// What a delegate returns. It has every value of `currval` that was set since [#inherit], and no other.
    public SequenceState changes(Schema schema) {
        return stateWith(currentValues, schema);
    }

    private SequenceState stateWith(SortedMap<Long, Long> current, Schema schema) {
        List<Values> drawn = cache.values(schema);
        return current.isEmpty() && drawn.isEmpty()
                ? SequenceState.NONE
                : new SequenceState(new TreeMap<>(current), lastOid, drawn);
    }

    /// Begins a delegate's run with its gateway's state.
    public void inherit(SequenceState state, Schema schema) {
        inheritedValues = state.current();
        lastOid = state.lastOid();
        replaceDrawn(state.drawn(), schema);
    }

    /// Takes over the state that a delegate has returned.
    public void continueFrom(SequenceState state, Schema schema) {
        noteCurrent(state);
        replaceDrawn(state.drawn(), schema);
    }

    private void replaceDrawn(List<Values> drawn, Schema schema) {
        cache.clear();
        cache.putBack(drawn, schema);
        if (!mayDraw) {
            cache.markReady();
        }
    }

    /// Takes over the values of `currval` and `lastval` alone.
    public void noteCurrent(SequenceState state) {
        currentValues.putAll(state.current());
        lastOid = state.lastOid() == 0 ? lastOid : state.lastOid();
    }

    public void setMayDraw(boolean allowed) {
        mayDraw = allowed;
    }

    public void startJournal() {
        journal = new ArrayList<>(1);
    }

    /// Starts the journal. The result puts its values back, and restores those of `currval` and `lastval`.
    public Runnable restartPoint() {
        Map<Long, Long> current = new TreeMap<>(currentValues);
        long last = lastOid;
        startJournal();
        return () -> {
            putBack(endJournal(), session.schema());
            currentValues.clear();
            currentValues.putAll(current);
            lastOid = last;
        };
    }

    /// Empty without [#startJournal].
    public List<Values> endJournal() {
        List<Values> entries = journal;
        journal = null;
        return entries == null ? List.of() : entries;
    }

    /// Draws values for each of several statements, as many as an earlier run of the same plan used. Stops early at the
    /// end of a sequence, whose error is left to the statement that meets it.
    public List<List<Values>> drawAhead(List<Values> used, int statements, Schema schema) {
        List<List<Values>> all = new ArrayList<>();
        for (int left = statements; left > 0; left--) {
            List<Values> drawn = new ArrayList<>();
            for (Values values : used) {
                SequenceDescriptor sequence = find(schema, values.oid());
                long share =
                        used.stream()
                                .filter(other -> other.oid() == values.oid())
                                .mapToLong(Values::count)
                                .sum();
                for (long i = 0; i < values.count(); i++) {
                    try {
                        append(drawn, sequence, cache.next(sequence, (int) (share * left - i)));
                    } catch (QuorateException error) {
                        cache.putBack(drawn, schema);
                        if (error.code() != ErrorCode.SEQUENCE_LIMIT_EXCEEDED) {
                            throw error;
                        }
                        return all;
                    }
                }
            }
            all.add(drawn);
        }
        return all;
    }

    /// Values that no statement has used are used next, if they are still the newest then.
    public void putBack(List<Values> values, Schema schema) {
        cache.putBack(values, schema);
    }

    /// Runs a statement. If it has to run again at a new snapshot, the values that it drew are [put back][#putBack].
    <T> T puttingBackForRerun(Schema schema, Supplier<T> statement) {
        List<Values> outer = journal;
        List<Values> drawn = new ArrayList<>(0);
        journal = drawn;
        try {
            return statement.get();
        } catch (QuorateException error) {
            if (Restart.needsNewSnapshot(error)) {
                putBack(drawn, schema);
                drawn.clear();
            }
            throw error;
        } finally {
            journal = outer;
            if (outer != null && outer.size() < JOURNAL_MAX) {
                drawn.forEach(values -> append(outer, schema.sequence(values.oid()), values));
            }
        }
    }

    /// At the end of a request.
    public void dropUnused() {
        journal = null;
        cache.dropUncached();
    }

    private static void append(List<Values> values, SequenceDescriptor sequence, long value) {
        append(values, sequence, new Values(sequence.oid(), value, 1));
    }

    /// Extends the sequence's last range if it can, so that a loop needs one entry for each sequence.
    ///
    /// @param sequence null if the statement itself has created it
    private static void append(
            List<Values> values, @Nullable SequenceDescriptor sequence, Values next) {
        int index = values.size() - 1;
        while (index >= 0 && values.get(index).oid() != next.oid()) {
            index--;
        }
        Values last = index < 0 ? null : values.get(index);
        if (last != null
                && sequence != null
                && last.first() + last.count() * sequence.increment() == next.first()) {
            values.set(index, new Values(last.oid(), last.first(), last.count() + next.count()));
        } else {
            values.add(next);
        }
    }

    // The functions.

    void expect(int count, SqlType type) {
        expectedValues = count;
        expectedType = type;
    }

    long next(Schema schema, long oid, Transaction transaction) {
        requireEither(Right.USAGE, Right.UPDATE, find(schema, oid));
        return nextIdentity(schema, oid, transaction);
    }

    /// Needs no privilege.
    long nextIdentity(Schema schema, long oid, Transaction transaction) {
        SequenceDescriptor sequence = lockToWrite("nextval()", find(schema, oid));
        if (!mayDraw && !cache.has(sequence)) {
            throw new QuorateException(ErrorCode.SERIALIZATION_FAILURE, "no value was drawn ahead");
        }
        // A cast that fails would leave values drawn and unused.
        long value =
                cache.next(
                        sequence,
                        expectedValues > 1 && fits(sequence, expectedType) ? expectedValues : 1);
        expectedValues = Math.max(0, expectedValues - 1);
        transaction.dependOn(sequences.loggedAt());
        if (journal != null && journal.size() < JOURNAL_MAX) {
            append(journal, sequence, value);
        }
        currentValues.put(oid, value);
        lastOid = oid;
        return value;
    }

    long current(Schema schema, long oid) {
        SequenceDescriptor sequence = find(schema, oid);
        requireEither(Right.USAGE, Right.SELECT, sequence);
        Long value = (currentValues.containsKey(oid) ? currentValues : inheritedValues).get(oid);
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "currval of sequence \""
                            + sequence.name()
                            + "\" is not yet defined in this session");
        }
        return value;
    }

    void set(Schema schema, long oid, long value, boolean called) {
        SequenceDescriptor sequence = find(schema, oid);
        session.principal().require(Right.UPDATE, Securable.of(sequence));
        cache.set(lockToWrite("setval()", sequence), value, called);
        if (called) {
            currentValues.put(oid, value);
        }
    }

    long last(Schema schema) {
        if (lastOid == 0) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "lastval is not yet defined in this session");
        }
        return current(schema, lastOid);
    }

    /// `pg_get_sequence_data`. Its fields are null unless the oid is that of a sequence that the role may read.
    List<TypedDatum> dataOf(Schema schema, long oid) {
        SequenceDescriptor sequence = schema.sequence(oid);
        SequencePosition at =
                sequence != null && session.principal().has(Right.SELECT, Securable.of(sequence))
                        ? sequences.position(session.transactions().guard().newestOf(sequence))
                        : null;
        return List.of(
                new TypedDatum(SqlType.INT8, at == null ? null : at.value()),
                new TypedDatum(SqlType.BOOL, at == null ? null : at.called()));
    }

    /// `pg_sequence_last_value`.
    @Nullable Long lastOfAnySession(Schema schema, long oid) {
        SequenceDescriptor sequence = find(schema, oid);
        requireEither(Right.USAGE, Right.SELECT, sequence);
        SequencePosition at = sequences.position(session.transactions().guard().newestOf(sequence));
        return at.called() ? (Long) at.value() : null;
    }

    private static boolean fits(SequenceDescriptor sequence, SqlType type) {
        long min = sequence.minimum();
        long max = sequence.maximum();
        return type.equals(SqlType.INT8)
                || (type.equals(SqlType.INT4) && min == (int) min && max == (int) max)
                || (type.equals(SqlType.INT2) && min == (short) min && max == (short) max);
    }

    private void requireEither(Right one, Right other, SequenceDescriptor sequence) {
        Securable object = Securable.of(sequence);
        if (!session.principal().has(one, object)) {
            session.principal().require(other, object);
        }
    }

    /// Locks the sequence, and returns its newest definition.
    private SequenceDescriptor lockToWrite(String function, SequenceDescriptor sequence) {
        if (session.transactions().active().isReadOnly()
                && !session.transactions().active().changesStandbySchema()
                && !Schema.isTemporary(sequence.schema())) {
            throw session.transactions().active().readOnlyError("execute " + function);
        }
        return session.transactions().guard().lockSequence(sequence);
    }

    private static SequenceDescriptor find(Schema schema, long oid) {
        SequenceDescriptor sequence = schema.sequence(oid);
        if (sequence == null) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "the object " + oid + " is not a sequence");
        }
        return sequence;
    }
}
