package io.quorate.sql.ddl.legacy;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.stored.Sources;
import java.util.List;

/// Points stored queries at the successor of a relation that moves out of shared storage.
public final class QueryRedirection {
    private QueryRedirection() {}

    /// Makes the views, policies and bound bodies that read a relation read its successor, whose columns have the same names. Their
    /// numbers may differ.
    public static void redirect(Relation from, Relation to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        redirectPolicies(from, to, changes);
        for (RoutineDescriptor routine :
                changes.known().referrersOf(holderOf(from), RoutineDescriptor.class)) {
            if (routine.body() instanceof RoutineDescriptor.Standard body
                    && body.isBound()
                    && !followsByItself(routine.schema(), from, to)
                    && body.uses().stream().anyMatch(use -> use.object() == from.oid())) {
                List<StoredQuery> statements =
                        body.statements().stream()
                                .map(each -> Sources.redirected(each, from, to))
                                .toList();
                long owner = from instanceof TablePart part ? part.table().oid() : from.oid();
                changes.put(
                        routine.withBody(
                                Uses.withStatements(body, statements, owner, changes.known())));
            }
        }
        for (Derived reader :
                Derived.of(changes.known().referrersOf(holderOf(from), Relation.class).stream())) {
            StoredQuery query = Sources.redirected(reader.query(), from, to);
            if (query.equals(reader.query())
                    || followsByItself(reader.relation().schema(), from, to)) {
                continue;
            }
            if (reader.relation() instanceof ViewDescriptor view) {
                changes.put(view.withQuery(query));
            } else if (reader.relation() instanceof TableDescriptor table
                    && table.query() != null) {
                changes.put(
                        table.change()
                                .query(new MaterializedQuery(query, table.query().populated()))
                                .build());
            }
        }
    }

    /// Whether `TemporaryQueries` has redirected the objects of a schema already.
    private static boolean followsByItself(String schema, Relation from, Relation to) {
        return Schema.isTemporary(schema)
                && from instanceof TablePart
                && to instanceof TableDescriptor
                && from.oid() == to.oid();
    }

    private static void redirectPolicies(Relation from, Relation to, SchemaTransaction changes) {
        for (TableDescriptor found :
                changes.known().referrersOf(holderOf(from), TableDescriptor.class)) {
            RowSecurity security = found.rowSecurity();
            for (PolicyDescriptor policy : found.rowSecurity().policies()) {
                security =
                        security.with(
                                policy.mapConditions(query -> Sources.redirected(query, from, to)));
            }
            if (!security.equals(found.rowSecurity())) {
                changes.lock(DdlLock.ALTER, found);
                changes.put(
                        Check.present(changes.known().table(found.oid()), "it is locked")
                                .withRowSecurity(security));
            }
        }
    }

    private static CatalogObject holderOf(Relation relation) {
        return relation instanceof TablePart part ? part.table() : (CatalogObject) relation;
    }
}
