package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Derived;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.stored.Dependencies;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds and updates the views and materialized views that depend on an object.
public final class ViewDependencies {
    private ViewDependencies() {}

    /// @param column the number of a column or attribute; 0 for the object itself
    public static List<Derived> readersOf(long oid, int column, Schema schema) {
        Dependencies.Target target = new Dependencies.Target(oid, column);
        return Derived.of(schema.mentioning(oid, Relation.class).stream()).stream()
                .filter(view ->
                        hasColumnOf(view, target)
                                || Dependencies.include(view.query(), target, schema))
                .toList();
    }

    private static boolean hasColumnOf(Derived view, Dependencies.Target type) {
        for (RelationColumn column : view.relation().columns()) {
            SqlType element = column.type().element();
            if (type.column() == 0
                    && type.oid() == (element == null ? column.type() : element).oid()) {
                return true;
            }
        }
        return false;
    }

    /// Makes the views, policies and bound bodies that read a relation read its successor, whose columns have the same names. Attaching
    /// and detaching partitions changes oids and column numbers.
    public static void redirect(Relation from, Relation to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        redirectPolicies(from, to, changes);
        for (RoutineDescriptor routine :
                changes.known().mentioning(from.oid(), RoutineDescriptor.class)) {
            if (routine.body() instanceof RoutineDescriptor.Standard body && body.isBound()) {
                List<StoredQuery> statements =
                        body.statements().stream()
                                .map(each -> Sources.redirected(each, from, to))
                                .toList();
                long owner = from instanceof TablePart part ? part.table().oid() : from.oid();
                changes.put(
                        routine.withBody(
                                Dependencies.withStatements(
                                        body, statements, owner, changes.known())));
            }
        }
        for (Derived reader : readersOf(from.oid(), 0, changes.known())) {
            StoredQuery query = Sources.redirected(reader.query(), from, to);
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

    private static void redirectPolicies(Relation from, Relation to, SchemaTransaction changes) {
        for (TableDescriptor found :
                changes.known().mentioning(from.oid(), TableDescriptor.class)) {
            RowSecurity security = found.rowSecurity();
            for (PolicyDescriptor policy : found.rowSecurity().policies()) {
                security =
                        security.with(
                                policy.mapConditions(query -> Sources.redirected(query, from, to)));
            }
            if (!security.equals(found.rowSecurity())) {
                changes.takeOver(List.of(found));
                changes.put(
                        Check.present(changes.known().table(found.oid()), "it is locked")
                                .withRowSecurity(security));
            }
        }
    }

    /// The same for the partitions that moved from one table to another.
    public static void redirectPartitions(
            TableDescriptor from, TableDescriptor to, DdlSession session) {
        Map<Long, TablePart> moved = new HashMap<>();
        TablePart.of(to).forEach(part -> moved.put(part.oid(), part));
        for (TablePart part : TablePart.of(from)) {
            TablePart successor = moved.get(part.oid());
            if (successor != null) {
                redirect(part, successor, session);
            }
        }
    }
}
