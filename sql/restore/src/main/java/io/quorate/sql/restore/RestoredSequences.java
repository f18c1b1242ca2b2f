package io.quorate.sql.restore;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.sequence.CounterStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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

    /// The names, by oid, of the live sequences that gave a table's columns their values and have been set back since.
    ///
    /// @param restored the old oids of the sequences that are restored with the table
    static Map<Long, String> behind(
            TableDescriptor old, Set<Long> restored, RestoreSource source, DdlSession session) {
        Counterparts counterparts = new Counterparts(source, session.changes().known());
        Map<Long, String> names = new TreeMap<>();
        for (SequenceDescriptor sequence : usedBy(old, source.schema())) {
            SequenceDescriptor now = counterparts.of(sequence);
            if (now != null
                    && !restored.contains(sequence.oid())
                    && isBehind(now, sequence, source, session)) {
                names.put(now.oid(), now.name());
            }
        }
        return names;
    }

    static void warn(String sequence, DdlSession session) {
        session.warn(
                "01000",
                "sequence \"%s\" stands before its old position, and may repeat values of the restored rows"
                        .formatted(sequence));
    }

    /// The table's own sequences and those of its defaults, also through domains and routines with standard bodies.
    private static List<SequenceDescriptor> usedBy(TableDescriptor table, Schema schema) {
        List<Long> used = new ArrayList<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            Uses.of(column.expressionSql(), schema).forEach(use -> used.add(use.object()));
            for (TypeDescriptor.DomainType domain :
                    DeclaredDomains.ofWhole(column.domain(), schema)) {
                Uses.of(domain.defaultSql(), schema).forEach(use -> used.add(use.object()));
            }
        }
        List<SequenceDescriptor> sequences = new ArrayList<>(schema.sequencesOf(table.oid()));
        for (CatalogObject object : DependencyClosure.ofObjects(used, schema).objects()) {
            if (object instanceof SequenceDescriptor sequence) {
                sequences.add(sequence);
            }
        }
        return sequences;
    }

    /// Whether a live sequence has yet to serve values that the old one had served. One counter is compared by its stored
    /// values, which both include what was logged ahead.
    static boolean isBehind(
            SequenceDescriptor now,
            SequenceDescriptor old,
            RestoreSource source,
            DdlSession session) {
        RestoreSource.OwnPast own = source.ownPast();
        SequencePosition position =
                own != null && now.counter() == old.counter()
                        ? own.history().storedPositionOf(now)
                        : session.positionOf(now);
        return isBehind(now, position, source.positionOf(old));
    }

    private static boolean isBehind(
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
