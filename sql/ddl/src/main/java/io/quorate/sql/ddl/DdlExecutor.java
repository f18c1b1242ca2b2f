package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.hierarchy.Parentage;
import io.quorate.sql.ddl.hierarchy.TreeAlterations;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.parameter.ParameterChanges;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.ddl.table.UnloggedRelations;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;

/// Runs ALTER TABLE.
public final class DdlExecutor {
    private final ClusterMeta meta;
    private final IndexChanges indexes;
    private final TableChanges tables;
    private final RegionAdmin regionAdmin;

    public DdlExecutor(SchemaManager manager, ClusterMeta meta, RegionClient regions) {
        this.meta = meta;
        indexes = new IndexChanges(meta);
        regionAdmin = new RegionAdmin(manager.env(), regions, meta);
        tables = new TableChanges(meta, indexes, regionAdmin);
    }

    /// ALTER TABLE; does nothing where IF EXISTS found none.
    public void alterTable(TableStatement.AlterTable statement, DdlSession session) {
        if (statement.actions().getFirst() instanceof AlterAction.OwnerTo change
                && statement.actions().size() == 1
                && !statement.ifExists()) {
            Ownership.change(statement.kind(), statement.name(), change.owner(), session);
            return;
        }
        if (statement.actions().getFirst() instanceof AlterAction.AttachIndex attach) {
            new TreeIndexes(indexes, session).attach(statement.name(), attach.index());
            return;
        }
        UnloggedRelations.refuseRepeated(statement.actions());
        Schema before = session.changes().known();
        Relation original = Relations.find(statement.name(), session);

        if (original instanceof TableDescriptor table
                && statement.actions().stream().anyMatch(DdlExecutor::needsStrongestLock)) {
            session.changes().lock(DdlLock.MAY_ALTER, table);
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
                                    .attach(
                                            Relations.requireTable(statement.name(), session),
                                            attach);
                            yield true;
                        }
                        case AlterAction.DetachPartition detach when original != null -> {
                            new Parentage(indexes, session)
                                    .detach(
                                            Relations.requireTable(statement.name(), session),
                                            detach);
                            yield true;
                        }
                        case AlterAction.SplitAt split when statement.kind() == ObjectKind.INDEX ->
                                splitIndex(statement.name(), split, session);
                        case AlterAction.SetStorage set ->
                                new ParameterChanges(set.options(), false, meta, session)
                                        .applyTo(statement);
                        case AlterAction.ResetStorage reset ->
                                new ParameterChanges(reset.options(), true, meta, session)
                                        .applyTo(statement);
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
                    throw DdlErrors.noRelation(statement.name());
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
        if (Relations.find(statement.name(), session) instanceof TableDescriptor table
                && table.isPartitioned()) {
            return new Parentage(indexes, session).detachConcurrently(table, detach);
        }
        alterTable(statement, session);
        return List.of();
    }

    /// @param before the schema before the statement
    private boolean alterTable(
            TableStatement.AlterTable statement,
            AlterPasses.Step step,
            Schema before,
            DdlSession session) {
        AlterAction first = step.actions().getFirst();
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
}
