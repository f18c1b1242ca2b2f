package io.quorate.sql.ddl.restore;

import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SequencePosition;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.sequence.CounterStore;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps sequences from repeating the values in restored rows.
final class RestoredSequences {
    private RestoredSequences() {}

    /// Stores a sequence with a new counter at a position. A counter's id is never used twice, since a node may still
    /// serve the old one from memory.
    static void put(SequenceDescriptor sequence, SequencePosition at, DdlSession session) {
        Long next = at.called() ? following(sequence, at.value()) : (Long) at.value();
        SequenceDescriptor restarted =
                sequence.withRestart(
                        new SequenceDescriptor.Restart(
                                session.newId(), Objects.requireNonNullElse(next, at.value())));
        session.changes().put(restarted);
        // Only an exhausted sequence needs a stored counter, which nextval would not see before the
        // commit.
        if (next == null) {
            CounterStore.start(session.changes().transaction(), restarted, at);
        }
    }

    /// Null if the sequence ends with this value.
    private static @Nullable Long following(SequenceDescriptor sequence, long value) {
        boolean ascends = sequence.increment() > 0;
        long next = value + sequence.increment();
        boolean isPastEnd =
                ascends
                        ? next < value || next > sequence.maximum()
                        : next > value || next < sequence.minimum();
        if (!isPastEnd) {
            return next;
        }
        return sequence.cycles()
                ? (Long) (ascends ? sequence.minimum() : sequence.maximum())
                : null;
    }

    /// Whether a live sequence has yet to serve values that had been served at the old position.
    static boolean isBehind(
            SequenceDescriptor sequence, SequencePosition now, SequencePosition old) {
        if (sequence.cycles()
                || old.value() < sequence.minimum()
                || old.value() > sequence.maximum()) {
            return false;
        }
        if (now.value() == old.value()) {
            return old.called() && !now.called();
        }
        return sequence.increment() > 0 ? now.value() < old.value() : now.value() > old.value();
    }
}
