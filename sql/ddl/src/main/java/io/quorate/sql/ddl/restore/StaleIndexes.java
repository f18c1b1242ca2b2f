package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.schema.DdlSession;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/// Rebuilds the restored indexes whose entries were computed by a function or a text search configuration that has another
/// definition now. Searches would miss their rows.
record StaleIndexes(Schema past, Renumbering numbers, DdlSession session) {
    /// @param old a table whose successor is stored with its rows
    void rebuildIn(TableDescriptor old) {
        for (IndexDescriptor index : old.secondary()) {
            if (isStale(index, old)) {
                TableDescriptor table =
                        Check.present(
                                session.changes().known().table(numbers.id(old.oid())),
                                "it is stored");
                String name =
                        Check.present(table.index(numbers.id(index.oid())), "it is restored")
                                .name();
                session.notice(
                        "00000",
                        "index \"%s\" is rebuilt, since a function or text search configuration that it uses has changed"
                                .formatted(name));
                IndexRebuilds.rebuildIndex(table, name, session);
            }
        }
    }

    private boolean isStale(IndexDescriptor index, TableDescriptor table) {
        Deque<Use> open = new ArrayDeque<>();
        table.columns().stream()
                .filter(column -> column.isHidden() && index.isAbout(column.id()))
                .forEach(column -> open.addAll(Uses.of(column.defaultSql(), past)));
        Set<Long> seen = new HashSet<>();
        while (!open.isEmpty()) {
            Cancellation.step();
            long oid = open.remove().object();
            if (!seen.add(oid)) {
                continue;
            }
            if (hasChanged(oid)) {
                return true;
            }
            RoutineDescriptor routine = past.routine(oid);
            if (routine != null) {
                open.addAll(Uses.of(routine, past));
            }
        }
        return false;
    }

    private boolean hasChanged(long oid) {
        Schema live = session.changes().known();
        TextSearchDescriptor configuration = past.searchConfiguration(oid);
        if (configuration != null) {
            TextSearchDescriptor now = live.searchConfiguration(numbers.id(oid));
            return now == null || !now.mappings().equals(configuration.mappings());
        }
        RoutineDescriptor routine = past.routine(oid);
        if (routine == null) {
            return false;
        }
        RoutineDescriptor was = routine.renumbered(numbers);
        RoutineDescriptor now = live.routine(was.oid());
        return now == null
                || !now.body().equals(was.body())
                || !now.parameters().equals(was.parameters())
                || !now.attributes().equals(was.attributes());
    }
}
