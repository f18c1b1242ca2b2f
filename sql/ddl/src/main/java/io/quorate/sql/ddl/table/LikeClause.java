package io.quorate.sql.ddl.table;

import io.quorate.sql.access.Securable;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement.Like;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `LIKE table` between the brackets of CREATE TABLE: the columns of another relation or a composite type, and of its
/// other properties those that INCLUDING names. Compression, statistics, storage and generation
/// expressions are properties that nothing has here.
public final class LikeClause {
    private final Like clause;
    private final Relation source;
    private final Schema schema;

    /// The outputs of the query of a view or materialized view; empty for any other source.
    private final List<OutputColumn> outputs;

    public LikeClause(Like clause, Schema schema, BuildSession session) {
        this.clause = clause;
        this.schema = schema;
        QualifiedName name = clause.table();
        Relation found = schema.find(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (found != null) {
            session.changes().lock(DdlLock.KEEP_DEFINITION, found);
            if (found instanceof TableDescriptor table) {
                session.principal().requireTrusted(table, schema);
            }
            source = found;
        } else if (UserTypes.find(name, schema, session)
                instanceof TypeDescriptor.CompositeType type) {
            session.principal().require(Right.USAGE, Securable.of(type));
            source = asTable(type, schema);
        } else {
            throw DdlErrors.noRelation(name).withPosition(name.position());
        }
        StoredQuery query =
                switch (found) {
                    case ViewDescriptor view -> view.query();
                    case TableDescriptor table when table.query() != null ->
                            table.query().definition();
                    case null, default -> null;
                };
        outputs = query == null ? List.of() : session.definitions().query(query).columns();
    }

    /// Returns a column's type without a modifier that its query does not guarantee. Releases before 0.4.0 stored that of one
    /// branch for CASE and COALESCE.
    private SqlType typeOf(RelationColumn column, int index) {
        return index < outputs.size() && outputs.get(index).type().typmod() < 0
                ? column.type().withTypmod(-1)
                : column.type();
    }

    private static TableDescriptor asTable(TypeDescriptor.CompositeType type, Schema schema) {
        return new TableDraft(type.relationOid(), type.schema(), type.name())
                .columns(
                        type.fields().stream()
                                .map(field ->
                                        ColumnDescriptor.of(
                                                        field.number(), field.name(), field.type())
                                                .withDomain(type.domainOf(field.number()))
                                                .withCollation(
                                                        type.collationOf(field.number(), schema)))
                                .toList())
                .primary(IndexDescriptor.hiddenPrimary(1))
                .build();
    }

    private boolean includes(String what) {
        return clause.including().contains(what);
    }

    public void copyTo(TableBuilder builder) {
        int position = 0;
        if (!(source instanceof TableDescriptor table)) {
            for (RelationColumn column : source.columns()) {
                builder.copiedColumn(
                        ColumnDescriptor.of(0, column.name(), typeOf(column, position++))
                                .withNotNull(column.notNull())
                                .withCollation(column.collation()),
                        clause.position());
            }
            return;
        }
        for (ColumnDescriptor column : table.visibleColumns()) {
            copyColumn(
                    table,
                    outputs.isEmpty() ? column : column.withType(typeOf(column, position++)),
                    builder);
        }
        if (includes("CONSTRAINTS")) {
            for (CheckDescriptor check : table.checks()) {
                builder.copiedCheck(
                        new Name(check.name(), clause.position()),
                        Parser.parseExpression(check.expressionSql()),
                        table.inheritance().noInherit().contains(check.oid()),
                        check.isEnforced());
            }
        }
        if (includes("INDEXES")) {
            for (IndexDescriptor index : table.validIndexes()) {
                if (!index.columnIds().isEmpty() && !isCopiedLast(table, index)) {
                    copyIndex(table, index, builder);
                }
            }
        }
    }

    private void copyColumn(TableDescriptor table, ColumnDescriptor column, TableBuilder builder) {
        ColumnDescriptor copy =
                column.generated(ColumnDescriptor.Generation.NONE, null)
                        .withIdentity(Identity.NONE)
                        .withNotNull(table.rejectsNull(column))
                        .withMissing(null);
        boolean isIdentity = column.identity() != Identity.NONE;
        if (isIdentity && includes("IDENTITY")) {
            SequenceDescriptor sequence = SequenceChanges.ownedBy(column, table, schema).getFirst();
            builder.copiedIdentity(copy, column.identity(), sequence, clause.position());
            return;
        }
        if (!isIdentity && includes(column.isGenerated() ? "GENERATED" : "DEFAULTS")) {
            copy = copy.generated(column.generation(), column.expressionSql());
        }
        builder.copiedColumn(copy, clause.position());
    }

    private void copyIndex(TableDescriptor table, IndexDescriptor index, TableBuilder builder) {
        List<String> columns = table.columnNames(index.columnIds());
        List<String> included = table.columnNames(index.includedIds());
        if (index.primary() || index.constraint() != null) {
            builder.copiedKey(
                    new TableBuilder.Key(
                            null,
                            index.isPrimaryKey(),
                            columns,
                            included,
                            index.deferral(),
                            index.nullsNotDistinct(),
                            index.hashBuckets(),
                            index.options(),
                            clause.position()));
        } else {
            builder.copiedIndex(index, columns, included);
        }
    }

    private static boolean isCopiedLast(TableDescriptor table, IndexDescriptor index) {
        return index.isPartial()
                || index.isExclusion()
                || table.columnsOf(index).stream().anyMatch(ColumnDescriptor::isHidden);
    }

    /// The partial and expression indexes and exclusion constraints with their comments, once the new table is there.
    public void copyExpressionIndexes(TableDescriptor made, BuildSession session) {
        if (!includes("INDEXES") || !(source instanceof TableDescriptor table)) {
            return;
        }
        SchemaTransaction changes = session.changes();
        for (IndexDescriptor index : table.validIndexes()) {
            if (!isCopiedLast(table, index)) {
                continue;
            }
            ExclusionChanges.refuseCopyToPartitioned(index, made);
            IndexDescriptor copy =
                    IndexChanges.copy(index, table, changes.current(made), false, session);
            PartitionKeys.checkKeys(changes.current(made));
            String comment =
                    schema.comments()
                            .get(new CommentTarget(CommentTarget.RELATION, index.oid(), 0));
            if (comment != null && includes("COMMENTS")) {
                changes.comment(new CommentTarget(CommentTarget.RELATION, copy.oid(), 0), comment);
            }
        }
    }

    private static boolean isCopy(
            TableDescriptor made, IndexDescriptor copy, TableDescriptor table, IndexDescriptor of) {
        if (copy.isPrimaryKey() || of.isPrimaryKey()) {
            return copy.isPrimaryKey() == of.isPrimaryKey();
        }
        return copy.orders().equals(of.orders())
                && copy.attributes().equals(of.attributes())
                && made.columnNames(copy.columnIds()).equals(table.columnNames(of.columnIds()))
                && made.columnNames(copy.includedIds()).equals(table.columnNames(of.includedIds()));
    }

    public void copyTo(DeclaredNotNulls notNulls) {
        if (source instanceof TableDescriptor table) {
            notNulls.addAllOf(table);
        }
    }

    /// The comments on what was copied, once the new table is there.
    public void copyComments(TableDescriptor made, SchemaTransaction changes) {
        if (!includes("COMMENTS")) {
            return;
        }
        for (Map.Entry<CommentTarget, String> comment :
                schema.objects().commentsWithin(source.oid()).entrySet()) {
            CommentTarget target = copied(comment.getKey(), made);
            if (target != null) {
                changes.comment(target, comment.getValue());
            }
        }
    }

    /// What a comment on the source is about in the new table; null where it is about nothing there.
    private @Nullable CommentTarget copied(CommentTarget target, TableDescriptor made) {
        if (target.objectOid() == source.oid() && target.subId() > 0) {
            for (int i = 0; i < source.columns().size(); i++) {
                int number =
                        source instanceof TableDescriptor table
                                ? table.columns().get(i).id()
                                : i + 1;
                ColumnDescriptor column = made.column(source.columns().get(i).name());
                if (number == target.subId() && column != null) {
                    return new CommentTarget(target.classOid(), made.oid(), column.id());
                }
            }
        }
        if (source instanceof TableDescriptor table) {
            for (CheckDescriptor check : table.checks()) {
                if (check.oid() == target.objectOid()) {
                    return made.checks().stream()
                            .filter(each -> each.name().equals(check.name()))
                            .map(each -> new CommentTarget(target.classOid(), each.oid(), 0))
                            .findFirst()
                            .orElse(null);
                }
            }
            for (NotNullDescriptor each : table.notNulls()) {
                if (each.oid() == target.objectOid()) {
                    return new CommentTarget(
                            target.classOid(), ConstraintChanges.oidOf(each.name(), made), 0);
                }
            }
            IndexDescriptor index = table.index(target.objectOid());
            if (index != null && !isCopiedLast(table, index)) {
                return made.indexes().stream()
                        .filter(each -> isCopy(made, each, table, index))
                        .map(each -> new CommentTarget(target.classOid(), each.oid(), 0))
                        .findFirst()
                        .orElse(null);
            }
        }
        return null;
    }
}
