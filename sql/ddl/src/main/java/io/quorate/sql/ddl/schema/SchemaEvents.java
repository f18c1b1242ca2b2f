package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.event.Events;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.common.metrics.EventLog;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Lists a committed change of the catalog as one event. It names objects and never quotes a statement, which could hold a password.
final class SchemaEvents {
    private static final int NAMED_MAX = 10;

    private final List<String> changes = new ArrayList<>();

    private SchemaEvents() {}

    /// For the commit of a transaction.
    static void recordObjects(Env env, Catalog before, Catalog after) {
        SchemaEvents events = new SchemaEvents();
        after.databasesByOid()
                .changesSince(before.databasesByOid())
                .forEach(change -> events.addObject(change.before(), change.after()));
        for (Change<Long, SchemaObjects> scope : after.scopes().changesSince(before.scopes())) {
            SchemaObjects objects = scope.after();
            if (objects != null) {
                objects.changesSince(Objects.requireNonNullElse(scope.before(), SchemaObjects.NONE))
                        .forEach(change -> events.addObject(change.before(), change.after()));
            }
        }
        events.record(env);
    }

    /// For a step of a concurrent change, which counts only if queries gain or lose an index.
    static void recordIndexes(Env env, Catalog before, Catalog after) {
        SchemaEvents events = new SchemaEvents();
        after.tablesChangedSince(before)
                .forEach(change -> events.addIndexes(change.before(), change.after()));
        events.record(env);
    }

    private void addObject(@Nullable CatalogObject before, @Nullable CatalogObject after) {
        if (before == null || after == null) {
            changes.add(
                    (before == null ? "created " : "dropped ")
                            + nameOf(
                                    Check.present(
                                            before == null ? after : before,
                                            "a change has an object")));
        } else if (!addIndexes(before, after) && !CatalogDiff.isEquivalent(before, after)) {
            changes.add("altered " + nameOf(after));
        }
    }

    /// Returns whether there were any.
    private boolean addIndexes(@Nullable CatalogObject before, @Nullable CatalogObject after) {
        int count = changes.size();
        if (before instanceof TableDescriptor old && after instanceof TableDescriptor table) {
            addIndexesOnlyIn(old, table, "dropped");
            addIndexesOnlyIn(table, old, "created");
        }
        return changes.size() > count;
    }

    private void addIndexesOnlyIn(TableDescriptor table, TableDescriptor other, String verb) {
        for (IndexDescriptor index : table.indexes()) {
            if (!index.primary() && isValid(index) && !isValid(other.index(index.oid()))) {
                changes.add(verb + " index " + index.name() + " on " + nameOf(table));
            }
        }
    }

    private static boolean isValid(@Nullable IndexDescriptor index) {
        return index != null && index.state() == IndexDescriptor.State.VALID;
    }

    private static String nameOf(CatalogObject object) {
        String schema =
                object instanceof CatalogObject.InSchema member ? member.schema() + "." : "";
        return object.noun() + " " + schema + object.name();
    }

    private void record(Env env) {
        int named = Math.min(changes.size(), NAMED_MAX);
        if (named > 0) {
            String rest =
                    named < changes.size() ? ", and " + (changes.size() - named) + " more" : "";
            Events.info(env, EventLog.DDL, String.join(", ", changes.subList(0, named)) + rest);
        }
    }
}
