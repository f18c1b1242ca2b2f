package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.hierarchy.Parentage;
import io.quorate.sql.ddl.hierarchy.TreeAlterations;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.legacy.PartitionUpgrade;
import io.quorate.sql.ddl.legacy.SharedPartitions;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.publication.ConvertedRoots;
import io.quorate.sql.ddl.publication.PublicationChanges;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.region.ReferenceOption;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.region.TableReplicas;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.IdBlock;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.role.Roles;
import io.quorate.sql.ddl.routine.OperatorChanges;
import io.quorate.sql.ddl.routine.RangeBuilder;
import io.quorate.sql.ddl.routine.RoutineChanges;
import io.quorate.sql.ddl.routine.RoutineSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.ExclusionChanges;
import io.quorate.sql.ddl.table.HashSharding;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.KeptHints;
import io.quorate.sql.ddl.table.LikeClause;
import io.quorate.sql.ddl.table.PartitionBounds;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.SequenceBuilder;
import io.quorate.sql.ddl.table.SequenceChanges;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.ddl.table.UnloggedRelations;
import io.quorate.sql.ddl.type.DomainChanges;
import io.quorate.sql.ddl.type.TypeAlterations;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out the statements that change the schema. Stateless; everything it changes belongs to the
/// session's transaction.
public final class DdlExecutor {
    private final ClusterMeta meta;

    private final IndexChanges indexes;
    private final TableChanges tables;
    private final RegionAdmin regionAdmin;
    private final Views views;
    private final MaterializedViews materialized;
    private final UserTypes types;

    public DdlExecutor(SchemaManager manager, ClusterMeta meta, RegionClient regions) {
        this.meta = meta;
        views = new Views(meta);
        materialized = new MaterializedViews(meta);
        types = new UserTypes(meta);
        indexes = new IndexChanges(meta);

        regionAdmin = new RegionAdmin(manager.env(), regions, meta);
        tables = new TableChanges(meta, indexes, regionAdmin);
    }

    /// CREATE TABLE; null where IF NOT EXISTS found one.
    public @Nullable TableDescriptor createTable(
            TableStatement.CreateTable statement, DdlSession session) {
        refuseUnsupported(statement);
        StorageHints.accept(
                StorageHints.withoutOids(
                        HashSharding.others(
                                PlacementOptions.others(
                                        TableReplicas.others(
                                                ReferenceOption.others(statement.storage()))))),
                statement.tablespace(),
                session);
        int replicas = TableReplicas.set(statement.storage(), 0, meta);
        TablePlacement placement = PlacementOptions.set(statement.storage(), TablePlacement.NONE);

        SchemaTransaction changes = session.changes();
        // Nobody may go on deleting what the new table will refer to without looking there.
        changes.lock(DdlLock.EXTEND, Relations.referencedTables(statement, session));
        Schema schema = changes.known();
        String schemaName = schemaFor(statement.name(), statement.persistence(), session);
        String name = statement.name().last();
        if (schema.isTaken(schemaName, name)) {
            String message = "relation \"" + name + "\" already exists";
            if (statement.ifNotExists()) {
                session.notice("42P07", message + ", skipping");
                return null;
            }
            throw new QuorateException(ErrorCode.DUPLICATE_TABLE, message);
        }
        TableReplicas.refuseOfTemporary(schemaName, replicas);
        if (statement.onCommit() != TableStatement.OnCommit.NONE
                && !Schema.isTemporary(schemaName)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "ON COMMIT can only be used on temporary tables");
        }
        if (statement.partitionOf() != null) {
            PartitionUpgrade.run(
                    Relations.find(statement.partitionOf().parent(), session), session);
            schema = changes.known();
        }
        Parentage parentage = new Parentage(indexes, session);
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
                        withRowIdBuckets(builder.build(), statement, parents),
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
                        .hints(new KeptHints(session).ofTable(table, statement.storage()))
                        .replicas(replicas)
                        .placement(placement)
                        .reference(ReferenceOption.set(statement.storage(), table))
                        .checks(builder.buildChecks(table))
                        .foreignKeys(builder.buildReferences(table, changes.known()))
                        .build();
        ConstraintChanges.refuseRepeatedNames(bound);
        changes.put(builder.withNoInherit(bound));
        if (!parents.isEmpty()) {
            parentage.adopt(
                    TableChanges.current(changes, bound),
                    statement,
                    parents,
                    builder.inheritedColumns());
        }
        PlacementOptions.check(
                TableChanges.current(changes, bound), TablePlacement.NONE, meta, session);
        ExclusionChanges exclusions = new ExclusionChanges(indexes, session);
        builder.exclusions()
                .forEach(each -> exclusions.add(each, TableChanges.current(changes, bound)));
        DeclaredNotNulls notNulls = new DeclaredNotNulls();
        statement.elements().forEach(notNulls::add);
        copied.forEach(like -> like.copyTo(notNulls));
        notNulls.applyTo(bound, session);
        copied.forEach(like -> like.copyComments(TableChanges.current(changes, bound), changes));
        copied.forEach(like -> like.copyExpressionIndexes(bound, indexes, session));
        return TableChanges.current(changes, bound);
    }

    /// Shards the hidden row ids as the statement says, or else as the table that it is a partition of does.
    private static TableDescriptor withRowIdBuckets(
            TableDescriptor table,
            TableStatement.CreateTable statement,
            List<TableDescriptor> parents) {
        TableDescriptor above =
                parents.stream().filter(TableDescriptor::isPartitioned).findFirst().orElse(table);
        int buckets = HashSharding.bucketsIn(statement.storage());
        if (buckets > 0) {
            HashSharding.requireHiddenRowIds(table);
            HashSharding.requireHiddenRowIds(above);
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

    /// @param isOnline whether to add the index empty, as the first step of a concurrent build
    /// @return the index if that build has to follow
    public @Nullable Target createIndex(
            TableStatement.CreateIndex statement, boolean isOnline, DdlSession session) {
        SharedPartitions.beforeChangeOf(statement.table(), session);
        TableDescriptor table = table(statement.table(), session);
        if (statement.ifNotExists()) {
            if (isOnline) {
                session.changes().lock(DdlLock.ONLINE, table);
            } else {
                session.changes().lock(DdlLock.KEEP_ROWS, table);
            }
        }
        if (statement.unique()) {
            List<String> columns = new ArrayList<>();
            for (TableStatement.IndexElement element : statement.elements()) {
                if (element.expression() instanceof Expression.ColumnReference column) {
                    columns.add(column.last());
                }
            }
            PartitionKeys.checkKey(table, "UNIQUE", columns);
        }
        return table.isPartitioned()
                ? new TreeIndexes(indexes, session).create(statement, table, isOnline)
                : indexes.create(statement, table, isOnline, session);
    }

    /// See [TreeIndexes#copyTo].
    public @Nullable Target copyIndex(long partition, Target above, DdlSession session) {
        return new TreeIndexes(indexes, session).copyTo(partition, above);
    }

    /// Drops an index with its copies, if it is still there.
    public void dropIndex(Target target, DdlSession session) {
        TableDescriptor table = session.changes().known().table(target.table());
        IndexDescriptor index = table == null ? null : table.index(target.index().oid());
        if (table != null && index != null) {
            drop(
                    new ObjectStatement.Drop(
                            ObjectKind.INDEX,
                            false,
                            false,
                            List.of(Statements.name(table.schema(), index.name())),
                            false,
                            0),
                    session);
        }
    }

    /// The first step of DROP INDEX CONCURRENTLY; null if nothing is left to do.
    public @Nullable Target beginIndexDrop(ObjectStatement.Drop statement, DdlSession session) {
        return new Drops(statement, session).beginIndexDrop();
    }

    /// The statements about roles and their rights; returns the command tag.
    public String run(RoleStatement statement, DdlSession session) {
        return Roles.run(
                statement, (owned, cascade) -> Drops.drop(owned, cascade, session), session);
    }

    /// The statements about functions, procedures and aggregates; returns the command tag.
    public String run(RoutineCommand command, RoutineSession session) {
        return new RoutineChanges(session, name -> schemaFor(name, Persistence.PERMANENT, session))
                .run(command);
    }

    public String run(OperatorCommand command, RoutineSession session) {
        return new OperatorChanges(session, name -> schemaFor(name, Persistence.PERMANENT, session))
                .run(command);
    }

    public void createRange(ObjectStatement.CreateRange statement, RoutineSession session) {
        new RangeBuilder(
                        statement, session, name -> schemaFor(name, Persistence.PERMANENT, session))
                .create();
    }

    /// ALTER TABLE; does nothing where IF EXISTS found none.
    public void alterTable(TableStatement.AlterTable statement, DdlSession session) {
        if (statement.actions().getFirst() instanceof AlterAction.OwnerTo change
                && statement.actions().size() == 1
                && !statement.ifExists()) {
            Ownership.change(statement.kind(), statement.name(), change.owner(), session);
            return;
        }
        SharedPartitions.beforeAlter(statement, session);
        if (statement.actions().getFirst() instanceof AlterAction.AttachIndex attach) {
            new TreeIndexes(indexes, session).attach(statement.name(), attach.index());
            return;
        }
        UnloggedRelations.refuseRepeated(statement.actions());
        Schema before = session.changes().known();
        Relation original = Relations.find(statement.name(), session);

        if (original instanceof TableDescriptor table
                && statement.actions().stream()
                        .allMatch(action -> RewritingActions.ignoresRows(action, table))) {
            session.changes().locks().deferred().ignoreRowsOf(Hierarchy.tree(table, before));
        }
        if (original instanceof TableDescriptor table
                && statement.actions().stream().anyMatch(DdlExecutor::needsStrongestLock)) {
            boolean mayReplace =
                    statement.actions().stream()
                            .anyMatch(action -> RewritingActions.mayRewrite(action, table));
            session.changes().lock(mayReplace ? DdlLock.MAY_REPLACE : DdlLock.MAY_ALTER, table);
        }
        AlterPasses passes =
                new AlterPasses(
                        statement,
                        column ->
                                Relations.find(statement.name(), session)
                                                instanceof TableDescriptor table
                                        && table.column(column) != null);
        for (AlterPasses.Step step = passes.next(); step != null; step = passes.next()) {
            boolean found =
                    switch (step.actions().getFirst()) {
                        case AlterAction.RenameTo rename ->
                                Renames.rename(statement.kind(), statement.name(), rename, session);
                        case AlterAction.AttachPartition attach when original != null -> {
                            new Parentage(indexes, session)
                                    .attach(table(statement.name(), session), attach);
                            yield true;
                        }
                        case AlterAction.DetachPartition detach when original != null -> {
                            new Parentage(indexes, session)
                                    .detach(table(statement.name(), session), detach);
                            yield true;
                        }
                        case AlterAction.SplitAt split when statement.kind() == ObjectKind.INDEX ->
                                splitIndex(statement.name(), split, session);
                        case AlterAction.SetSchema set ->
                                Namespaces.move(
                                        statement.kind(), statement.name(), set.schema(), session);
                        case AlterAction.RenameColumn rename
                                when Relations.find(statement.name(), session)
                                        instanceof ViewDescriptor view -> {
                            Views.renameColumn(view, rename, session);
                            yield true;
                        }
                        default -> alterTable(statement, step, before, session);
                    };
            if (!found) {
                if (!statement.ifExists()) {
                    throw noSuchTable(statement.name());
                }
                session.notice(
                        "00000",
                        "relation \"" + statement.name().last() + "\" does not exist, skipping");
                return;
            }
        }
    }

    /// False if there is no relation of that name.
    private boolean splitIndex(QualifiedName name, AlterAction.SplitAt split, DdlSession session) {
        TableDescriptor table =
                session.changes()
                        .known()
                        .findTableOfIndex(
                                ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (table != null) {
            regionAdmin.splitIndex(table, name.last(), split.keys(), session);
        } else if (Relations.find(name, session) != null) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not an index");
        }
        return table != null;
    }

    /// Whether the statement takes the strongest lock before it looks at the table. A subcommand may find nothing to change, or
    /// follow one with a weaker lock, whose upgrade could deadlock.
    private static boolean needsStrongestLock(AlterAction action) {
        return switch (action) {
            case AlterAction.AddConstraint add ->
                    !(add.constraint() instanceof Constraint.ForeignKey);
            case AlterAction.AddColumn _,
                    AlterAction.DropColumn _,
                    AlterAction.AlterType _,
                    AlterAction.SetDefault _,
                    AlterAction.DropDefault _,
                    AlterAction.SetNotNull _,
                    AlterAction.DropNotNull _,
                    AlterAction.DropExpression _,
                    AlterAction.DropConstraint _,
                    AlterAction.SetLogged _,
                    AlterAction.SetTablespace _,
                    AlterAction.AddIdentity _,
                    AlterAction.DropIdentity _,
                    AlterAction.SetIdentity _,
                    AlterAction.AlterConstraint _,
                    AlterAction.SetRowSecurity _,
                    AlterAction.SetReplicaIdentity _ ->
                    true;
            default -> false;
        };
    }

    /// See [Parentage#detachConcurrently].
    public List<TableDescriptor> detachConcurrently(
            TableStatement.AlterTable statement,
            AlterAction.DetachPartition detach,
            DdlSession session) {
        SharedPartitions.beforeAlter(statement, session);
        if (Relations.find(statement.name(), session) instanceof TableDescriptor table
                && table.isPartitioned()) {
            return new Parentage(indexes, session).detachConcurrently(table, detach);
        }
        alterTable(statement, session);
        return List.of();
    }

    /// ALTER INDEX … SET or RESET with `hash_buckets`; false if there is no such relation.
    private boolean reshard(
            QualifiedName name, AlterAction others, int buckets, DdlSession session) {
        StorageHints.acceptOnIndexOrSequence(name, others, session);
        return new TreeIndexes(indexes, session).reshard(name, buckets);
    }

    /// @param before the schema before the statement
    private boolean alterTable(
            TableStatement.AlterTable statement,
            AlterPasses.Step step,
            Schema before,
            DdlSession session) {
        AlterAction first = step.actions().getFirst();
        if (statement.kind() == ObjectKind.INDEX
                && first instanceof AlterAction.SetStorage(List<Option> options, _)
                && HashSharding.isIn(options)) {
            return reshard(
                    statement.name(),
                    new AlterAction.SetStorage(HashSharding.others(options), first.position()),
                    HashSharding.bucketsIn(options),
                    session);
        }
        if (statement.kind() == ObjectKind.INDEX
                && first instanceof AlterAction.ResetStorage(List<Option> options, _)
                && HashSharding.isIn(options)) {
            return reshard(
                    statement.name(),
                    new AlterAction.ResetStorage(HashSharding.others(options), first.position()),
                    0,
                    session);
        }
        Relation found = Relations.find(statement.name(), session);
        if (found == null
                && first instanceof AlterAction.SetLogged set
                && UnloggedRelations.setOfSequence(statement.name(), set, session)) {
            return true;
        }
        if (found == null
                && StorageHints.acceptOnIndexOrSequence(statement.name(), first, session)) {
            return true;
        }
        if (first instanceof AlterAction.SetStorage || first instanceof AlterAction.ResetStorage) {
            if (found == null) {
                return false;
            }
            if (found instanceof ViewDescriptor view
                    && (statement.kind() == ObjectKind.VIEW
                            || statement.kind() == ObjectKind.TABLE)) {
                Views.changeOptions(view, first, session);
                return true;
            }
        }
        if (statement.kind() != ObjectKind.TABLE
                && statement.kind() != ObjectKind.MATERIALIZED_VIEW) {
            throw DdlErrors.unsupported(
                    "this form of ALTER " + statement.kind().sql(), first.position());
        }
        TableDescriptor table = Relations.findTable(statement.name(), session);
        if (table != null && table.query() != null) {
            refuseOfMaterialized(first, table);
        }
        if (table == null) {
            return false;
        }
        // Pending checks know columns and constraints by number.
        if (!(first instanceof AlterAction.RenameColumn
                || first instanceof AlterAction.RenameConstraint)) {
            session.refusePending(table, "ALTER TABLE");
        }
        switch (first) {
            case AlterAction.Inherit inherit ->
                    new Parentage(indexes, session).inherit(table, inherit);
            case AlterAction.NoInherit action ->
                    new Parentage(indexes, session).disinherit(table, action);
            default ->
                    new TreeAlterations(tables, indexes, before, step.only(), session)
                            .apply(step.actions(), table);
        }
        return true;
    }

    /// The columns of a materialised view are those of its query.
    private static void refuseOfMaterialized(AlterAction action, TableDescriptor view) {
        String what =
                switch (action) {
                    case AlterAction.AddColumn _ -> "ADD COLUMN";
                    case AlterAction.DropColumn _ -> "DROP COLUMN";
                    case AlterAction.AlterType _ -> "ALTER COLUMN ... SET DATA TYPE";
                    case AlterAction.SetDefault _, AlterAction.DropDefault _ ->
                            "ALTER COLUMN ... SET DEFAULT";
                    case AlterAction.SetNotNull _ -> "ALTER COLUMN ... SET NOT NULL";
                    case AlterAction.DropNotNull _ -> "ALTER COLUMN ... DROP NOT NULL";
                    case AlterAction.AddConstraint _ -> "ADD CONSTRAINT";
                    case AlterAction.DropConstraint _ -> "DROP CONSTRAINT";
                    case AlterAction.Inherit _ -> "INHERIT";
                    case AlterAction.SetLogged set -> set.logged() ? "SET LOGGED" : "SET UNLOGGED";
                    case AlterAction.SetRowSecurity set -> set.words();
                    case AlterAction.NoInherit _ -> "NO INHERIT";
                    default -> null;
                };
        if (what != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "ALTER action "
                                    + what
                                    + " cannot be performed on relation \""
                                    + view.name()
                                    + "\"")
                    .withDetail("This operation is not supported for materialized views.");
        }
    }

    /// The name of the new schema; null where IF NOT EXISTS found one.
    public @Nullable String createSchema(
            ObjectStatement.CreateSchema statement, DdlSession session) {
        Name authorization = statement.authorization();
        if (authorization != null) {
            Roles.resolve(authorization, session);
        }
        String name = Namespaces.create(statement, meta, session);
        NamespaceDescriptor made = name == null ? null : session.changes().known().namespace(name);
        if (made != null && authorization != null) {
            Ownership.change(made.oid(), authorization, session);
        }
        return name;
    }

    public void createEnum(ObjectStatement.CreateEnum statement, DdlSession session) {
        types.createEnum(statement, schemaFor(statement.name(), session), session);
    }

    public void createComposite(ObjectStatement.CreateComposite statement, DdlSession session) {
        types.createComposite(statement, schemaFor(statement.name(), session), session);
    }

    public void createDomain(ObjectStatement.CreateDomain statement, DdlSession session) {
        types.createDomain(statement, schemaFor(statement.name(), session), session);
    }

    public void createObject(ObjectStatement.CreateObject statement, DdlSession session) {
        new ObjectChanges(session).create(statement, schemaFor(statement.name(), session));
    }

    public void addEnumValue(ObjectStatement.AddEnumValue statement, DdlSession session) {
        types.addValue(statement, session);
    }

    public void renameEnumValue(ObjectStatement.RenameEnumValue statement, DdlSession session) {
        types.renameValue(statement, session);
    }

    public void alterComposite(ObjectStatement.AlterComposite statement, DdlSession session) {
        TypeAlterations.alter(statement, session);
    }

    public void alterDomain(ObjectStatement.AlterDomain statement, DdlSession session) {
        new DomainChanges(meta).apply(statement, session);
    }

    public void createView(ObjectStatement.CreateView statement, DdlSession session) {
        if (statement.persistence() == Persistence.UNLOGGED) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "views cannot be unlogged because they do not have storage");
        }
        views.create(
                statement, schemaFor(statement.name(), statement.persistence(), session), session);
    }

    /// Makes a new table a materialised view.
    public TableDescriptor keepQuery(
            TableDescriptor table, MaterializedQuery query, DdlSession session) {
        TableDescriptor view = table.change().query(query).build();
        session.changes().put(view);
        return view;
    }

    public void refresh(ObjectStatement.RefreshMaterializedView statement, DdlSession session) {
        materialized.refresh(statement, session);
    }

    public void createSequence(ObjectStatement.CreateSequence statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        String schemaName = schemaFor(statement.name(), statement.persistence(), session);
        String name = statement.name().last();
        if (schema.isTaken(schemaName, name)) {
            String message = "relation \"" + name + "\" already exists";
            if (statement.ifNotExists()) {
                session.notice("42P07", message + ", skipping");
                return;
            }
            throw new QuorateException(ErrorCode.DUPLICATE_TABLE, message);
        }
        SequenceDescriptor sequence =
                SequenceBuilder.build(
                                meta.allocateIds(1),
                                schemaName,
                                name,
                                SqlType.INT8,
                                statement.options(),
                                0,
                                0)
                        .withUnlogged(
                                UnloggedRelations.ofNew(
                                        statement.persistence(), schemaName, session));
        changes.put(new SequenceChanges(session).withOwner(sequence, statement.options()));
    }

    public void drop(ObjectStatement.Drop statement, DdlSession session) {
        if (statement.kind() == ObjectKind.PUBLICATION) {
            new PublicationChanges(session).drop(statement);
        } else {
            new Drops(statement, session).run();
        }
    }

    public void truncate(ObjectStatement.Truncate statement, DdlSession session) {
        truncate(statement, true, session);
    }

    /// Truncates only the named tables, for a subscription, which checks the foreign keys itself.
    public void truncateOnly(ObjectStatement.Truncate statement, DdlSession session) {
        truncate(statement, false, session);
    }

    private void truncate(
            ObjectStatement.Truncate statement, boolean followsKeys, DdlSession session) {
        statement.tables().forEach(each -> SharedPartitions.beforeChangeOf(each.name(), session));
        Map<Long, TableDescriptor> targets = new LinkedHashMap<>();
        for (TableExpression.TableReference reference : statement.tables()) {
            Relation found = Relations.find(reference.name(), session);
            refuseOnly(reference, found != null && found.hasPartitionKey());
            TableDescriptor table = table(reference.name(), session);

            if (table.query() != null) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE, "\"" + table.name() + "\" is not a table");
            }
            (reference.only() ? List.of(table) : Hierarchy.tree(table, session.changes().known()))
                    .forEach(each -> targets.put(each.oid(), each));
        }
        if (followsKeys) {
            addReferring(targets, statement.cascade(), session);
        }
        targets.values().forEach(target -> session.refusePending(target, "TRUNCATE TABLE"));
        SchemaTransaction changes = session.changes();
        changes.lock(
                ConvertedRoots.lockToDiscard(targets.keySet(), changes.known()), targets.values());
        targets.values().forEach(target -> session.fireTruncate(target, true));
        ConvertedRoots.logDeletions(targets.keySet(), session);
        for (TableDescriptor target : targets.values()) {
            TableDescriptor table = changes.known().table(target.oid());
            if (table != null) {
                changes.empty(table, meta.allocateIds(1));
                changes.storageChanges().noteTruncated(table);
                if (statement.restartIdentity()) {
                    new SequenceChanges(session).restartOwnedBy(table);
                }
            }
        }
        session.captured()
                .truncated(
                        targets.values(),
                        changes.known(),
                        statement.cascade(),
                        statement.restartIdentity());
        changes.loads().placeChanges();
        targets.values().forEach(target -> session.fireTruncate(target, false));
    }

    private static void refuseOnly(TableExpression.TableReference reference, boolean partitioned) {
        if (reference.only() && partitioned) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "cannot truncate only a partitioned table")
                    .withHint(
                            "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
        }
    }

    /// Tables that refer to truncated ones go with them, or nothing goes.
    private static void addReferring(
            Map<Long, TableDescriptor> targets, boolean cascade, DdlSession session) {
        Schema schema = session.changes().known();
        Deque<TableDescriptor> open = new ArrayDeque<>(targets.values());
        while (!open.isEmpty()) {
            TableDescriptor target = open.remove();
            for (Schema.Reference reference :
                    Stream.concat(
                                    schema.referencesTo(target).stream(),
                                    Hierarchy.referencesAbove(target, schema).stream())
                            .toList()) {
                TableDescriptor referring = reference.table();
                if (targets.containsKey(referring.oid())
                        || !(cascade || reference.key().isEnforced())) {
                    continue;
                }
                if (!cascade) {
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "cannot truncate a table referenced in a foreign key constraint")
                            .withDetail(
                                    "Table \""
                                            + referring.name()
                                            + "\" references \""
                                            + target.name()
                                            + "\".")
                            .withHint(
                                    "Truncate table \""
                                            + referring.name()
                                            + "\" at the same time, or use TRUNCATE ... CASCADE.");
                }
                session.notice("00000", "truncate cascades to table \"" + referring.name() + "\"");
                Hierarchy.withPartitions(referring, schema).stream()
                        .filter(each -> targets.putIfAbsent(each.oid(), each) == null)
                        .forEach(open::add);
            }
        }
    }

    /// The type behind a written type name; 42704 where there is none.
    public static SqlType typeOf(TypeName written, DdlSession session) {
        return TypeResolver.resolve(written, session.changes().known(), session.searchPath());
    }

    private TableDescriptor table(QualifiedName name, DdlSession session) {
        TableDescriptor table = Relations.findTable(name, session);
        if (table == null) {
            throw noSuchTable(name);
        }
        return table;
    }

    private static QuorateException noSuchTable(QualifiedName name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_TABLE,
                "relation \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    /// The schema for a new relation.
    private static String schemaFor(
            QualifiedName name, Persistence persistence, DdlSession session) {
        String written = ObjectNames.schemaOf(name);
        boolean isTemporary = persistence == Persistence.TEMPORARY;
        if (isTemporary && written != null && !written.equals(Schema.TEMPORARY)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "cannot create temporary relation in non-temporary schema");
        }
        return isTemporary || Schema.TEMPORARY.equals(written)
                ? session.changes().temporary().namespace()
                : schemaFor(name, session);
    }

    private static String schemaFor(QualifiedName name, DdlSession session) {
        String written = ObjectNames.schemaOf(name);
        String schema = written == null ? session.creationSchema() : written;
        if (schema.equals(Schema.PG_CATALOG) || schema.equals("information_schema")) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE, "permission denied for schema " + schema);
        }
        DdlErrors.requireSchema(schema, session.changes().known(), name.position());
        return schema;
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
