package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.vector.VectorMaintenance;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.statistics.StatisticsKeeper;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// VACUUM, which only brings vector indexes up to date, and ANALYZE.
final class VacuumStatements {
    private final SessionScope session;
    private final ActiveTransaction active;
    private final TransactionStarter starter;
    private final SchemaPublisher publisher;
    private final StatementRunner runner;
    private final StatisticsKeeper statistics;
    private final SchemaManager schemas;

    VacuumStatements(
            SessionScope session,
            StatementRunner runner,
            StatisticsKeeper statistics,
            SchemaManager schemas) {
        this.session = session;
        this.runner = runner;
        this.statistics = statistics;
        this.schemas = schemas;
        active = session.transactions().active();
        starter = session.transactions().starter();
        publisher = session.transactions().publisher();
    }

    /// Returns the command tag.
    String run(UtilityStatement.Vacuum vacuum) {
        boolean analyzes =
                !vacuum.vacuum()
                        || vacuum.options().stream()
                                .anyMatch(option ->
                                        option.name().matches("analy[sz]e") && option.flag());
        Schema schema = session.schema();
        for (UtilityStatement.VacuumTarget target : vacuum.targets()) {
            session.requireRelation(target.table(), schema);
        }
        if (vacuum.vacuum()) {
            session.notice(
                    new Notice(
                            "NOTICE",
                            "00000",
                            "old row versions are deleted without VACUUM",
                            null,
                            null));
            maintainVectorIndexes(vacuum.targets(), schema);
        }
        if (analyzes) {
            // Changes that are counted later would make another ANALYZE due.
            session.usage().publish();
            analyze(vacuum.targets());
        }
        return vacuum.vacuum() ? "VACUUM" : "ANALYZE";
    }

    /// Needs no privilege, since the same work would soon run in the background.
    private void maintainVectorIndexes(List<UtilityStatement.VacuumTarget> targets, Schema schema) {
        List<TableDescriptor> tables =
                new ArrayList<>(targets.isEmpty() ? schema.tables() : List.of());
        for (UtilityStatement.VacuumTarget target : targets) {
            if (session.requireRelation(target.table(), schema) instanceof TableDescriptor table) {
                tables.addAll(Hierarchy.withPartitions(table, schema));
            }
        }
        for (TableDescriptor table : tables) {
            VectorMaintenance.indexesOf(table)
                    .forEach(index -> new VectorMaintenance(schemas, table, index).catchUp());
        }
    }

    /// Makes the statistics of tables anew; of all, where none is named.
    private void analyze(List<UtilityStatement.VacuumTarget> targets) {
        Schema schema = session.schema();
        if (targets.isEmpty()) {
            for (TableDescriptor table : schema.tables()) {
                analyze(table, Set.of());
            }
        }
        for (UtilityStatement.VacuumTarget target : targets) {
            if (session.requireRelation(target.table(), schema) instanceof TableDescriptor table) {
                for (TableDescriptor each : Hierarchy.withPartitions(table, schema)) {
                    Set<Integer> columns = new TreeSet<>();
                    for (Name name : target.columns()) {
                        columns.add(columnId(each, name));
                    }
                    analyze(each, columns);
                }
            } else {
                session.notice(
                        new Notice(
                                "WARNING",
                                "01000",
                                "skipping \""
                                        + target.table().last()
                                        + "\" --- cannot analyze non-tables or special system tables",
                                null,
                                null));
            }
        }
    }

    private void analyze(TableDescriptor table, Set<Integer> columnIds) {
        if (!session.principal().mayMaintain(Securable.of(table))
                && !session.principal().owns(Securable.of(session.schema().database()))) {
            session.warn(
                    "01000",
                    "skipping \""
                            + table.name()
                            + "\" --- only table or database owner can analyze it");
            return;
        }
        if (table.isPartitioned()) {
            // Plans use the statistics of its partitions.
            return;
        }
        session.usage()
                .tally()
                .addAll(statistics.counted(table.oid(), false, () -> renew(table, columnIds)));
    }

    /// What only this transaction knows, it has to look at and keep by itself.
    private void renew(TableDescriptor table, Set<Integer> columnIds) {
        if (Schema.isTemporary(table.schema())) {
            analyzeWithin(table, columnIds);
        } else if (active.hasChanged(table)) {
            // On a standby, the statistics are part of a schema change that was allowed.
            active.changingStandbySchema(() -> analyzeWithin(table, columnIds));
        } else {
            Transaction reader =
                    active.hasSnapshot() ? starter.forStatement(session.schema()) : null;
            statistics.analyze(
                    table, columnIds, reader, publisher, session.principal().sessionUser());
        }
    }

    private TableDescriptor analyzeWithin(TableDescriptor table, Set<Integer> columnIds) {
        return runner.ddl()
                .changeSchema(() -> {
                    statistics.analyzeWithin(
                            table, columnIds, starter.changes(), session.principal().sessionUser());
                    return table;
                });
    }

    private static int columnId(TableDescriptor table, Name name) {
        ColumnDescriptor column = table.column(name.text());
        if (column == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_COLUMN,
                            "column \""
                                    + name.text()
                                    + "\" of relation \""
                                    + table.name()
                                    + "\" does not exist")
                    .withPosition(name.position());
        }
        return column.id();
    }
}
