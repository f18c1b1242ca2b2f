package io.quorate.sql.upgrade;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.part.StoredQuery.SourceColumn;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Gives the stored queries that read a shared partition the column numbers of its new table.
final class QueryRedirection {
    private QueryRedirection() {}

    /// Lists the views and materialized views that read a shared partition of a table.
    static List<Relation> readersOf(TableDescriptor old, Schema schema) {
        List<Long> partitions = old.sharedPartitions().stream().map(Partition::oid).toList();
        return Derived.all(schema).stream()
                .filter(reader ->
                        reader.query().sources().stream()
                                .anyMatch(source -> partitions.contains(source.oid())))
                .map(Derived::relation)
                .toList();
    }

    /// Renumbers the views, policies and bound bodies that read a partition.
    ///
    /// @param old the table that stored the partition, and whose column numbers it had
    static void redirect(TableDescriptor old, TableDescriptor partition, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        UnaryOperator<StoredQuery> renumber = query -> renumbered(query, old, partition);
        for (TableDescriptor found :
                changes.known().referrersOf(partition, TableDescriptor.class)) {
            RowSecurity security = found.rowSecurity();
            for (PolicyDescriptor policy : found.rowSecurity().policies()) {
                security = security.with(policy.mapConditions(renumber));
            }
            if (!security.equals(found.rowSecurity())) {
                changes.lock(DdlLock.ALTER, found);
                changes.put(changes.current(found).withRowSecurity(security));
            }
        }
        for (RoutineDescriptor routine :
                changes.known().referrersOf(partition, RoutineDescriptor.class)) {
            if (routine.body() instanceof RoutineDescriptor.Standard body
                    && body.isBound()
                    && body.uses().stream().anyMatch(use -> use.object() == partition.oid())) {
                List<StoredQuery> statements = body.statements().stream().map(renumber).toList();
                changes.put(
                        routine.withBody(
                                Uses.withStatements(body, statements, old.oid(), changes.known())));
            }
        }
        for (Derived reader :
                Derived.of(changes.known().referrersOf(partition, Relation.class).stream())) {
            StoredQuery query = renumber.apply(reader.query());
            if (query.equals(reader.query())) {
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

    /// Matches the columns by their present names. One that was dropped gets the number 0.
    private static StoredQuery renumbered(
            StoredQuery query, TableDescriptor old, TableDescriptor partition) {
        Map<Integer, Integer> ids = new HashMap<>();
        for (ColumnDescriptor column : old.visibleColumns()) {
            ids.put(
                    column.id(),
                    Check.present(partition.column(column.name()), "a partition has all columns")
                            .id());
        }
        List<Source> sources = new ArrayList<>();
        for (Source source : query.sources()) {
            List<SourceColumn> columns =
                    source.columns().stream()
                            .map(each ->
                                    new SourceColumn(
                                            ids.getOrDefault(each.id(), 0),
                                            each.name(),
                                            each.used()))
                            .toList();
            sources.add(
                    source.oid() == partition.oid()
                            ? new Source(source.oid(), source.schema(), source.name(), columns)
                            : source);
        }
        return new StoredQuery(query.sql(), sources, query.searchPath());
    }
}
