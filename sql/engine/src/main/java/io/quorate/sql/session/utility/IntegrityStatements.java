package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.integrity.TableCheck;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.integrity.TableChecker;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.state.SessionScope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ADMIN CHECK TABLE and REINDEX. A partitioned table stands for its partitions.
final class IntegrityStatements {
    private final SessionScope session;
    private final TableChecker checker;
    private final SchemaChange change;

    IntegrityStatements(SessionScope session, TableChecker checker, SchemaChange change) {
        this.session = session;
        this.checker = checker;
        this.change = change;
    }

    /// Returns the command tag.
    String check(UtilityStatement.CheckTables statement, StatementContext parent) {
        checker.run(parent, schema -> checked(statement, schema), TableCheck::run);
        return "ADMIN CHECK TABLE";
    }

    private List<TableDescriptor> checked(UtilityStatement.CheckTables statement, Schema schema) {
        List<TableDescriptor> tables =
                statement.tables().stream()
                        .flatMap(name ->
                                Hierarchy.withPartitions(table(name, schema), schema).stream())
                        .toList();
        tables.forEach(table -> refusePending(table, schema));
        return tables;
    }

    /// A constraint need not hold while its deferred checks are pending.
    private void refusePending(TableDescriptor table, Schema schema) {
        change.refusePending(table, "ADMIN CHECK TABLE");
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            TableChecker.referenced(key, schema)
                    .forEach(each -> change.refusePending(each, "check references to"));
        }
    }

    /// Returns the command tag.
    String rebuild(UtilityStatement.Rebuild statement) {

        session.authorize(statement, session.schema(), session.searchPath());
        List<TableDescriptor> tables = tablesOf(statement);
        String index = indexNamedIn(statement);
        if (index != null) {
            for (Target target : indexesOf(statement)) {
                IndexRebuilds.rebuildIndex(
                        Check.present(
                                session.schema().table(target.table()), "an index has a table"),
                        target.index().name(),
                        change);
            }
        } else {
            IndexRebuilds.rebuildTables(tables, change);
        }
        return "REINDEX";
    }

    /// The indexes that a REINDEX is about.
    List<Target> indexesOf(UtilityStatement.Rebuild statement) {
        String name = indexNamedIn(statement);
        List<Target> targets = new ArrayList<>();
        for (TableDescriptor table : tablesOf(statement)) {
            for (IndexDescriptor index : table.indexes()) {
                if (name == null ? !index.primary() : index.name().equals(name)) {
                    targets.addAll(
                            name == null
                                    ? List.of(new Target(table.oid(), index))
                                    : TreeIndexes.withCopies(table, index, session.schema()));
                }
            }
        }
        return targets;
    }

    private static @Nullable String indexNamedIn(UtilityStatement.Rebuild statement) {
        QualifiedName name = statement.name();
        return statement.command().equals("reindex index") ? name.last() : null;
    }

    /// System catalogs have no indexes.
    private List<TableDescriptor> tablesOf(UtilityStatement.Rebuild statement) {
        QualifiedName name = statement.name();

        Schema schema = session.schema();
        return switch (statement.command()) {
            case "reindex index" -> List.of(session.requireTableOfIndex(name, schema));
            case "reindex table" ->
                    session.requireRelation(name, schema) instanceof SystemView
                            ? List.of()
                            : Hierarchy.withPartitions(table(name, schema), schema);
            case "reindex schema" -> tablesIn(name.last(), schema);
            case "reindex database" -> {
                requireCurrentDatabase(name);
                yield List.copyOf(schema.tables());
            }
            case "reindex system" -> {
                requireCurrentDatabase(name);
                yield List.of();
            }
            default -> throw Check.unreachable("the parser knows no " + statement.command());
        };
    }

    private static List<TableDescriptor> tablesIn(String written, Schema schema) {
        String namespace = written.equals(Schema.TEMPORARY) ? schema.temporaryNamespace() : written;
        if (namespace == null || !schema.hasNamespace(namespace)) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + written + "\" does not exist");
        }
        return schema.tables().stream().filter(table -> table.schema().equals(namespace)).toList();
    }

    private void requireCurrentDatabase(QualifiedName name) {
        if (!name.last().equals(session.schema().database().name())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "can only reindex the currently open database");
        }
    }

    private TableDescriptor table(QualifiedName name, Schema schema) {
        if (session.requireRelation(name, schema) instanceof TableDescriptor table) {
            return table;
        }
        throw new QuorateException(
                ErrorCode.WRONG_OBJECT_TYPE,
                "\"" + name.last() + "\" is not a table or materialized view");
    }
}
