package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.hierarchy.Parentage;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.IdBlock;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.ExclusionChanges;
import io.quorate.sql.ddl.table.LikeClause;
import io.quorate.sql.ddl.table.PartitionBounds;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.UnloggedRelations;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs CREATE TABLE.
final class CreateTable {
    private final ClusterMeta meta;
    private final DdlSession session;

    CreateTable(ClusterMeta meta, DdlSession session) {
        this.meta = meta;
        this.session = session;
    }

    /// Returns the new table, or null if IF NOT EXISTS found a relation of its name.
    @Nullable TableDescriptor run(TableStatement.CreateTable statement) {
        refuseUnsupported(statement);
        WrittenParameters parameters =
                WrittenParameters.ofNewTable(
                        statement.storage(), statement.partitionBy() != null, session);
        StorageHints.acceptTablespace(statement.tablespace(), session);

        SchemaTransaction changes = session.changes();
        // Nobody may go on deleting what the new table will refer to without looking there.
        changes.lock(DdlLock.EXTEND, Relations.referencedTables(statement, session));
        Schema schema = changes.known();
        String schemaName =
                ObjectNames.creationSchema(statement.name(), statement.persistence(), session);
        String name = statement.name().last();
        if (!ObjectNames.isFree(schemaName, name, statement.ifNotExists(), session)) {
            return null;
        }
        if (statement.onCommit() != TableStatement.OnCommit.NONE
                && !Schema.isTemporary(schemaName)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "ON COMMIT can only be used on temporary tables");
        }
        Parentage parentage = new Parentage(session);
        List<TableDescriptor> parents = parentage.parentsOf(statement, schemaName);
        IdBlock ids = new IdBlock(meta, TableBuilder.idsOf(statement.elements()));
        TableBuilder builder =
                new TableBuilder(session, ids, schema, schemaName, name, ids.getAsLong(), 1);
        if (UnloggedRelations.ofTable(statement, schemaName, session)) {
            builder.declareUnlogged();
        }
        parents.forEach(builder::inherit);
        List<LikeClause> copied = new ArrayList<>();
        for (TableStatement.TableElement element : statement.elements()) {
            switch (element) {
                case TableStatement.ColumnDefinition column -> builder.column(column);
                case TableStatement.TableConstraint constraint ->
                        builder.constraint(constraint.constraint());
                case TableStatement.Like like -> {
                    LikeClause clause = new LikeClause(like, schema, session);
                    clause.copyTo(builder);
                    copied.add(clause);
                }
            }
        }
        TableDescriptor table =
                parted(
                        withRowIdBuckets(builder.build(), parameters.buckets(), parents),
                        statement.partitionBy(),
                        session);
        changes.create(table);
        changes.temporary().setOnCommit(table.oid(), statement.onCommit());
        builder.sequences().forEach(changes::put);
        // Expressions may name the table and its sequences, so they are bound once those exist.
        TableDescriptor bound =
                table.change()
                        .columns(
                                table.columns().stream()
                                        .map(column ->
                                                StoredExpressions.bound(column, table, session))
                                        .toList())
                        .checks(builder.buildChecks(table))
                        .foreignKeys(builder.buildReferences(table, changes.known()))
                        .build();
        ConstraintChanges.refuseRepeatedNames(bound);
        changes.put(parameters.applyTo(builder.withNoInherit(bound)));
        if (!parents.isEmpty()) {
            parentage.adopt(changes.current(bound), statement, parents, builder.inheritedColumns());
        }
        parameters.checkPlacement(changes.current(bound), TablePlacement.NONE, meta);
        ExclusionChanges exclusions = new ExclusionChanges(session);
        builder.exclusions().forEach(each -> exclusions.add(each, changes.current(bound)));
        DeclaredNotNulls notNulls = new DeclaredNotNulls();
        statement.elements().forEach(notNulls::add);
        copied.forEach(like -> like.copyTo(notNulls));
        notNulls.applyTo(bound, session);
        copied.forEach(like -> like.copyComments(changes.current(bound), changes));
        copied.forEach(like -> like.copyExpressionIndexes(bound, session));
        return changes.current(bound);
    }

    /// Shards the hidden row ids as the statement says, or else as the table that it is a partition of does.
    private static TableDescriptor withRowIdBuckets(
            TableDescriptor table, int written, List<TableDescriptor> parents) {
        TableDescriptor above =
                parents.stream().filter(TableDescriptor::isPartitioned).findFirst().orElse(table);
        int buckets = written;
        if (buckets > 0) {
            WrittenParameters.requireHiddenRowIds(table);
            WrittenParameters.requireHiddenRowIds(above);
        } else if (table.hasHiddenRowId() && above.hasHiddenRowId()) {
            buckets = above.primary().hashBuckets();
        }
        return buckets == 0 ? table : table.withPrimary(table.primary().withHashBuckets(buckets));
    }

    private static TableDescriptor parted(
            TableDescriptor table, TableStatement.@Nullable PartitionBy by, DdlSession session) {
        if (by == null) {
            return table;
        }
        Partitioning parts = PartitionBounds.partitioning(by, table, session);
        TableDescriptor parted =
                table.withInheritance(
                        Inheritance.NONE.withKey(
                                new Inheritance.Key(parts.strategy(), parts.keys())));
        PartitionKeys.checkKeys(parted);
        return parted;
    }

    private static void refuseUnsupported(TableStatement.CreateTable statement) {
        int position = statement.position();

        if (statement.ofType() != null) {
            throw DdlErrors.unsupported("OF", position);
        }
        if (statement.accessMethod() != null && !statement.accessMethod().text().equals("heap")) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "access method \"" + statement.accessMethod().text() + "\" does not exist");
        }
    }
}
