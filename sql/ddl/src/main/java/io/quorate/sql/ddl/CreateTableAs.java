package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.DefinitionBinder.BoundView;
import io.quorate.sql.bind.version.VersionComparisons;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE AS, SELECT INTO and CREATE MATERIALIZED VIEW: a table made for the rows of a query.
final class CreateTableAs {
    private final CreateTable tables;
    private final DdlStatementSession session;
    private final Runnable adopt;

    /// @param adopt gives the new table its owner
    CreateTableAs(CreateTable tables, DdlStatementSession session, Runnable adopt) {
        this.tables = tables;
        this.session = session;
        this.adopt = adopt;
    }

    /// Returns the command tag.
    String run(TableStatement.CreateTableAs create) {
        String tag = create.materializedView() ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
        if (create.source() instanceof UtilityStatement.AsOf) {
            return fromPast(create, tag);
        }
        Statement query = create.source();
        TableDescriptor table;
        if (create.materializedView()) {
            if (create.persistence() == Persistence.UNLOGGED) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED, "materialized views cannot be unlogged");
            }
            Schema schema = session.changes().known();
            BoundView bound = session.definitions().view((Query) query);
            if (Uses.of(bound.query(), schema).stream()
                    .anyMatch(
                            target -> session.changes().temporary().hasRelation(target.object()))) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "materialized views must not use temporary tables or views");
            }
            table = createTable(definition(create, bound.columns()));
            if (table == null) {
                return tag;
            }
            MaterializedQuery kept = new MaterializedQuery(bound.query(), create.withData());
            table = table.change().query(kept).build();
            session.changes().put(table);
        } else {

            List<OutputColumn> columns = session.columnsOf(query);
            table = createTable(definition(create, columns));
            if (table == null) {
                return tag;
            }
            storePositions(create, columns, table);
        }
        if (!create.withData()) {
            return tag;
        }
        if (table.query() == null) {
            return "SELECT " + fill(table, query);
        }
        return "SELECT " + new Backfill(session).fillView(table);
    }

    /// The query's functions may create and drop temporary tables, but must leave the new one as it is.
    private long fill(TableDescriptor table, Statement query) {
        SchemaTransaction changes = session.changes();
        long count =
                changes.allowingNesting(
                        () -> new Backfill(session).fillFromQuery(table, () -> session.run(query)));
        TableDescriptor filled = changes.known().table(table.oid());
        if (filled == null || filled.version() != table.version()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE,
                    "cannot change table \"" + table.name() + "\" while its query fills it");
        }
        return count;
    }

    private String fromPast(TableStatement.CreateTableAs create, String tag) {
        try (PastQuery query = session.pastQuery()) {
            List<OutputColumn> columns = query.columns();
            columns.forEach(column -> requireSameType(column, query.schema()));
            TableDescriptor table = createTable(definition(create, columns));
            if (table == null || !create.withData()) {
                return tag;
            }
            storePositions(create, columns, table);
            return "SELECT " + new Backfill(session).fill(table, query::next);
        }
    }

    private void storePositions(
            TableStatement.CreateTableAs create,
            List<OutputColumn> columns,
            TableDescriptor table) {
        if (create.withData() && columns.stream().anyMatch(OutputColumn::holdsPositions)) {
            VersionComparisons.storePositions(table, session.format().positions());
        }
    }

    /// The values are stored unchecked, so their type must still take them.
    private void requireSameType(OutputColumn column, Schema past) {
        Schema now = session.changes().known();
        SqlType type = column.type();
        long domain = column.declared().domain();
        Collation collation =
                column.declared().collation().isDetermined()
                        ? column.declared().collation().result()
                        : null;
        boolean isSame =
                Objects.equals(past.typeByOid(type.oid()), now.typeByOid(type.oid()))
                        && DeclaredDomains.ofWhole(domain, past)
                                .equals(DeclaredDomains.ofWhole(domain, now))
                        && DeclaredDomains.ofParts(type, domain, past)
                                .equals(DeclaredDomains.ofParts(type, domain, now))
                        && (collation == null
                                || past.collation(collation.oid()) == null
                                || now.collation(collation.oid()) != null);
        if (!isSame) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the type or collation of column \"%s\" has been changed or dropped since"
                                    .formatted(column.name()))
                    .withHint("Cast the column to a built-in type.");
        }
    }

    /// Null where IF NOT EXISTS found one.
    private @Nullable TableDescriptor createTable(TableStatement.CreateTable create) {
        TableDescriptor table = tables.run(create);
        adopt.run();
        return table;
    }

    /// Null if the column has the collation of its type.
    private @Nullable QualifiedName collation(Name column, SqlType type, DeclaredType declared) {
        if (!declared.collation().isDetermined()) {
            throw new QuorateException(
                            ErrorCode.INDETERMINATE_COLLATION,
                            "no collation was derived for column \"%s\" with collatable type %s"
                                    .formatted(column.text(), type.withTypmod(-1).format()))
                    .withHint("Use the COLLATE clause to set the collation explicitly.");
        }
        Schema schema = session.changes().known();
        Collation derived = declared.collation().result();
        return !Collation.appliesTo(type)
                        || Objects.equals(
                                derived, DeclaredDomains.collationOf(declared.domain(), schema))
                ? null
                : CollationNames.shown(Collations.describe(derived, schema), schema, List.of());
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
            TypeDescriptor element = DeclaredDomains.ofElements(domain, session.changes().known());
            TypeName typeName =
                    domain == 0
                            ? Deparser.typeName(type, session.changes().known(), List.of())
                            : Deparser.userType(
                                    element == null ? domain : element.oid(),
                                    element != null,
                                    session.changes().known(),
                                    List.of());
            elements.add(
                    new TableStatement.ColumnDefinition(
                            name,
                            typeName,
                            collation(name, type, column.declared()),
                            List.of(),
                            position));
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
