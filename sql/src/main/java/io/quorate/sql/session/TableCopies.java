package io.quorate.sql.session;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.DefinitionBinder.BoundView;
import io.quorate.sql.catalog.MaterializedQuery;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.DdlExecutor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.stored.Dependencies;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE AS, SELECT INTO and CREATE MATERIALIZED VIEW: a table made for the rows of a query.
final class TableCopies {
    private final SqlSession session;
    private final DdlExecutor ddl;
    private final SchemaStatements statements;
    private final TransactionState transactions;

    TableCopies(
            SqlSession session,
            DdlExecutor ddl,
            SchemaStatements statements,
            TransactionState transactions) {
        this.session = session;
        this.ddl = ddl;
        this.statements = statements;
        this.transactions = transactions;
    }

    /// `SELECT … INTO t` as the CREATE TABLE AS that it is; any other statement as it is.
    static Statement withoutInto(Statement statement) {
        if (!(statement instanceof Query query)) {
            return statement;
        }
        Query.Into into = intoOf(query);
        return into == null
                ? statement
                : new TableStatement.CreateTableAs(
                        false,
                        into.persistence(),
                        false,
                        into.table(),
                        List.of(),
                        null,
                        List.of(),
                        TableStatement.OnCommit.NONE,
                        null,
                        withoutInto(query),
                        true,
                        query.position());
    }

    /// The INTO of the first SELECT of a query, where the grammar has it.
    private static Query.@Nullable Into intoOf(Query query) {
        return switch (query.body()) {
            case Query.Select select -> select.into();
            case Query.SetOperation operation -> intoOf(operation.left());
            default -> null;
        };
    }

    private static Query withoutInto(Query query) {
        return switch (query.body()) {
            case Query.Select select -> query.withBody(select.withoutInto());
            case Query.SetOperation operation ->
                    query.withBody(
                            new Query.SetOperation(
                                    operation.kind(),
                                    operation.all(),
                                    withoutInto(operation.left()),
                                    operation.right(),
                                    operation.position()));
            default -> query;
        };
    }

    /// Returns the command tag.
    String run(TableStatement.CreateTableAs create) {
        String tag = create.materializedView() ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
        if (!(create.source() instanceof Query query)) {
            throw Utilities.unsupported("CREATE TABLE AS EXECUTE", create.position());
        }
        TableDescriptor table;
        if (create.materializedView()) {
            Schema schema = statements.changes().open();
            BoundView bound = statements.definitions().view(query);
            if (Dependencies.of(bound.query(), schema).stream()
                    .anyMatch(target -> transactions.temporary().hasRelation(target.oid()))) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "materialized views must not use temporary tables or views");
            }
            table = statements.createTable(definition(create, bound.columns()));
            if (table == null) {
                return tag;
            }
            MaterializedQuery kept = new MaterializedQuery(bound.query(), create.withData());
            table = ddl.keepQuery(table, kept, statements);
        } else {
            CompiledPlan plan = session.plan(query, transactions.schema(), List.of());
            table = statements.createTable(definition(create, plan.physical().columns()));
            if (table == null) {
                return tag;
            }
        }
        if (!create.withData()) {
            return tag;
        }
        try (Execution rows =
                table.query() == null
                        ? statements.run(query, statements.searchPath())
                        : statements.run(table.query().definition())) {
            return "SELECT " + ddl.fill(table, rows, statements);
        }
    }

    private TableStatement.CreateTable definition(
            TableStatement.CreateTableAs create, List<OutputColumn> columns) {
        List<Name> names = create.columns();
        if (names.size() > columns.size()) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "too many column names were specified");
        }
        List<TableStatement.TableElement> elements = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            OutputColumn column = columns.get(i);
            int position = create.position();
            Name name = i < names.size() ? names.get(i) : new Name(column.name(), position);
            SqlType type = column.type().kind() == TypeKind.UNKNOWN ? SqlType.TEXT : column.type();
            if (type.sameTypeAs(SqlType.RECORD) || type.kind() == TypeKind.PSEUDO) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "column \"" + name.text() + "\" has pseudo-type " + type.format());
            }
            long domain = column.declared().domain();
            TypeName typeName =
                    domain == 0
                            ? statements.nameOf(type)
                            : Deparser.userType(domain, false, transactions.schema(), List.of());
            elements.add(
                    new TableStatement.ColumnDefinition(name, typeName, null, List.of(), position));
        }
        return new TableStatement.CreateTable(
                create.persistence(),
                create.ifNotExists(),
                create.name(),
                elements,
                List.of(),
                null,
                null,
                null,
                create.accessMethod(),
                create.storage(),
                create.onCommit(),
                create.tablespace(),
                create.position());
    }
}
