package io.quorate.sql.session;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.CheckDescriptor;
import io.quorate.sql.catalog.ForeignKeyDescriptor;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.integrity.TableCheck;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// ADMIN CHECK TABLE and REINDEX. A partition stands for the table that holds its rows.
final class IntegrityStatements {
    private final SqlSession session;
    private final Services services;
    private final TransactionState transactions;
    private final SchemaStatements statements;

    IntegrityStatements(
            SqlSession session,
            Services services,
            TransactionState transactions,
            SchemaStatements statements) {
        this.session = session;
        this.services = services;
        this.transactions = transactions;
        this.statements = statements;
    }

    /// Returns the command tag.
    String check(UtilityStatement.CheckTables statement) {
        Schema schema = transactions.schema();
        List<TableDescriptor> tables =
                statement.tables().stream().map(name -> table(name, schema)).toList();
        tables.forEach(table -> refusePending(table, schema));
        session.calls().beginStatement(schema);
        ExecutionContext context = statements.context(schema);
        if (!transactions
                .guard()
                .admit(schema, withReferenced(tables, schema), List.of(), context.transaction())) {
            return check(statement);
        }
        TableCheck check = new TableCheck(context.transaction(), schema, session.format());
        for (TableDescriptor table : tables) {
            check.run(table, revalidation(table, schema).in(context));
        }
        return "ADMIN CHECK TABLE";
    }

    private static List<TableDescriptor> withReferenced(
            List<TableDescriptor> tables, Schema schema) {
        List<TableDescriptor> all = new ArrayList<>(tables);
        for (TableDescriptor table : tables) {
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                all.add(
                        Check.present(
                                schema.table(key.referencedTable()), "a referenced table exists"));
            }
        }
        return all;
    }

    /// A constraint need not hold while its deferred checks are pending.
    private void refusePending(TableDescriptor table, Schema schema) {
        statements.refusePending(table, "ADMIN CHECK TABLE");
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            statements.refusePending(
                    Check.present(schema.table(key.referencedTable()), "a referenced table exists"),
                    "check references to");
        }
    }

    /// Converting rows from the table without its domains evaluates all constraints on a single row.
    private RowConversion revalidation(TableDescriptor table, Schema schema) {
        TableDescriptor plain =
                table.withColumns(
                        table.columns().stream()
                                .map(column ->
                                        isNotValid(schema.domain(column.domain()))
                                                ? column
                                                : column.withDomain(0))
                                .toList(),
                        table.nextColumnId());
        BindContext context = new BindContext(schema, session.searchPath(), session.format());
        return new RowConversion(
                services.planner()
                        .conversion(services.binder().conversion(plain, table, Map.of(), context)));
    }

    /// Whether stored values may violate the domain.
    private static boolean isNotValid(@Nullable DomainType domain) {
        return domain != null && !domain.checks().stream().allMatch(CheckDescriptor::validated);
    }

    /// Returns the command tag.
    String rebuild(UtilityStatement.Rebuild statement) {
        statements.begin();
        session.authorize(statement, transactions.schema(), session.searchPath());
        List<TableDescriptor> tables = tablesOf(statement);
        String index = indexNamedIn(statement);
        if (index != null) {
            services.ddl().rebuilds().rebuildIndex(tables.getFirst(), index, statements);
        } else {
            services.ddl().rebuilds().rebuildTables(tables, statements);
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
                    targets.add(new Target(table.oid(), index));
                }
            }
        }
        return targets;
    }

    private static @Nullable String indexNamedIn(UtilityStatement.Rebuild statement) {
        QualifiedName name = statement.name();
        return name != null && statement.command().equals("reindex index") ? name.last() : null;
    }

    /// CLUSTER is refused: rows are always in primary key order. System catalogs have no indexes.
    private List<TableDescriptor> tablesOf(UtilityStatement.Rebuild statement) {
        QualifiedName name = statement.name();
        if (name == null || statement.command().equals("cluster")) {
            throw Utilities.unsupported(statement.command(), statement.position());
        }
        Schema schema = transactions.schema();
        return switch (statement.command()) {
            case "reindex index" -> List.of(statements.requireIndex(name, schema));
            case "reindex table" ->
                    statements.requireRelation(name, schema) instanceof SystemView
                            ? List.of()
                            : List.of(table(name, schema));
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
        if (!name.last().equals(transactions.schema().database().name())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "can only reindex the currently open database");
        }
    }

    private TableDescriptor table(QualifiedName name, Schema schema) {
        return switch (statements.requireRelation(name, schema)) {
            case TableDescriptor table -> table;
            case TablePart part -> part.table();
            case ViewDescriptor _, SystemView _ ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "\"" + name.last() + "\" is not a table or materialized view");
        };
    }
}
