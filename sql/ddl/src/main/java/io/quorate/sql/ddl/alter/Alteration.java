package io.quorate.sql.ddl.alter;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.alter.BoundAction.Pass;
import io.quorate.sql.ddl.alter.BoundAction.Reach;
import io.quorate.sql.ddl.alter.BoundAction.Traits;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.hierarchy.InheritedParts;
import io.quorate.sql.ddl.hierarchy.ParentRules;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.IdBlock;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.NotNullNames;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.ddl.table.UnloggedRelations;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs one ALTER TABLE: binds and authorizes its actions, orders them by pass, and for each takes
/// the locks, visits the tables that it reaches and does the work on their rows.
public final class Alteration {
    final TableStatement.AlterTable statement;
    final ClusterMeta meta;
    final RegionAdmin regions;
    final DdlSession session;
    final SchemaTransaction changes;
    final InheritedParts parts;

    private final Schema original;
    private final Map<Pass, List<BoundAction>> pending = new EnumMap<>(Pass.class);
    private Pass pass = Pass.ALONE;

    public Alteration(
            TableStatement.AlterTable statement,
            ClusterMeta meta,
            RegionAdmin regions,
            DdlSession session) {
        this.statement = statement;
        this.meta = meta;
        this.regions = regions;
        this.session = session;
        changes = session.changes();
        parts = new InheritedParts(session);
        original = changes.known();
    }

    public void run() {
        List<BoundAction> actions =
                statement.actions().stream().map(each -> ActionBinder.bind(each, this)).toList();
        authorize(actions);
        UnloggedRelations.refuseRepeated(statement.actions());
        // An action may follow one with a weaker lock, whose upgrade could deadlock.
        if (relation() instanceof TableDescriptor table
                && actions.stream()
                        .map(action -> action.traits().lock())
                        .anyMatch(lock -> lock == DdlLock.ALTER || lock == DdlLock.MAY_ALTER)) {
            changes.lock(DdlLock.MAY_ALTER, table);
        }
        actions.forEach(action -> schedule(action, action.traits().pass()));
        for (Pass next : Pass.values()) {
            pass = next;
            for (BoundAction action : pending.getOrDefault(pass, List.of())) {
                if (!action.execute()) {
                    reportMissing();
                    return;
                }
            }
        }
    }

    /// Adds an action to a pass that has not begun.
    void schedule(BoundAction action, Pass later) {
        pending.computeIfAbsent(later, _ -> new ArrayList<>()).add(action);
    }

    /// [StatementPrivileges#check] has checked the relation's owner and the clauses of definitions.
    private void authorize(List<BoundAction> actions) {
        Principal principal = session.principal();
        if (principal.isSuperuser()) {
            return;
        }
        var privileges = new StatementPrivileges(original, session.searchPath(), principal);
        for (Securable object : privileges.requireOwner(ObjectKind.TABLE, statement.name())) {
            actions.forEach(action -> action.authorize(privileges, object));
        }
        if (!only()
                && relation() instanceof TableDescriptor table
                && actions.stream()
                        .map(action -> action.traits().reach())
                        .anyMatch(reach ->
                                table.isPartitioned()
                                        ? reach == Reach.TREE
                                        : reach != Reach.RELATION)) {
            tree(table).forEach(each -> principal.requireOwner(Securable.of(each)));
        }
    }

    private void reportMissing() {
        if (!statement.ifExists()) {
            throw DdlErrors.noRelation(statement.name());
        }
        session.notice(
                "00000", "relation \"" + statement.name().last() + "\" does not exist, skipping");
    }

    /// Applies an action to the named table and those that it reaches. Returns false if no relation
    /// has the name.
    boolean onTable(TableAction action) {
        if (statement.kind() != ObjectKind.TABLE
                && statement.kind() != ObjectKind.MATERIALIZED_VIEW) {
            throw DdlErrors.unsupported(
                    "this form of ALTER " + statement.kind().sql(),
                    statement.actions().getFirst().position());
        }
        TableDescriptor table = Relations.findTable(statement.name(), session);
        if (table == null) {
            return false;
        }
        String tablesOnlyAs = action.traits().tablesOnlyAs();
        if (table.query() != null && tablesOnlyAs != null) {
            throw ParentRules.notOfMaterializedView(tablesOnlyAs, table);
        }
        // Pending checks know columns and constraints by number.
        if (pass != Pass.ALONE) {
            session.refusePending(table, "ALTER TABLE");
        }
        if (action.prepare(table)) {
            changeReached(action, table);
            action.finish(table);
        }
        // ONLY and USING INDEX can validate a constraint without reaching the children.
        for (NotNullDescriptor old : table.notNulls()) {
            NotNullDescriptor now =
                    old.validated() ? null : current(table).notNullNamed(old.name());
            if (now != null && now.validated() && !now.noInherit()) {
                NotNullNames.requireInChildren(table.columnOf(old).name(), table, changes.known());
            }
        }
        return true;
    }

    /// Locks the tables that an action reaches, all at once, and changes each once, from the top.
    void changeReached(TableAction action, TableDescriptor table) {
        Traits traits = action.traits();
        boolean descends =
                !only()
                        && switch (traits.reach()) {
                            case RELATION, TABLE -> false;
                            case COPIES, PARTITIONS -> table.isPartitioned();
                            case TREE -> true;
                        };
        DdlLock lock = traits.lock();
        if (lock != null && lock != DdlLock.MAY_ALTER) {
            lock(lock, descends ? tree(table) : List.of(table));
        }
        Set<Long> changed = new HashSet<>();
        Deque<TableDescriptor> open = new ArrayDeque<>(List.of(table));
        while (!open.isEmpty()) {
            TableDescriptor next = current(open.remove());
            if ((changed.isEmpty() || action.follows(next)) && changed.add(next.oid())) {
                carryOut(action.change(next), next);
                if (descends && traits.reach() != Reach.COPIES) {
                    open.addAll(childrenOf(next));
                }
            }
        }
    }

    /// Locks the named table, which comes first, and tables below it.
    void lock(DdlLock lock, List<TableDescriptor> tables) {
        changes.lock(lock, tables);
        if (lock == DdlLock.ALTER && pass != Pass.ALONE) {
            tables.stream().skip(1).forEach(each -> session.refusePending(each, "ALTER TABLE"));
        }
    }

    void carryOut(List<TableWork> steps, TableDescriptor found) {
        for (TableWork step : steps) {
            TableDescriptor table = current(found);
            switch (step) {
                case TableWork.Store(var changed) -> changes.put(changed);
                case TableWork.ValidateNotNull(var column) ->
                        ColumnChanges.refuseNulls(column, table, session);
                case TableWork.ValidateCheck(var check, var author) ->
                        ConstraintChanges.validate(check, table, author, session);
                case TableWork.ValidateForeignKey(var key) ->
                        ForeignKeys.validate(
                                key, table, ForeignKeys.referenced(key, changes.known()), session);
                case TableWork.Index(var build) -> build.run();
                case TableWork.Rewrite(var before, var after, var using) ->
                        TableRewrites.alter(before, after, using, session);
            }
        }
    }

    /// Whether ONLY applies. A new column's constraints reach every table that has gained the column.
    boolean only() {
        return statement.only() && pass != Pass.COLUMN_CONSTRAINTS;
    }

    boolean leavesChildrenOut(TableDescriptor table) {
        return only() && !childrenOf(table).isEmpty();
    }

    /// Returns the named table or view as the statement has left it so far.
    @Nullable Relation relation() {
        return Relations.find(statement.name(), session);
    }

    /// Returns the index that the statement names, unless a table or view has the name.
    Relations.@Nullable NamedIndex index() {
        return relation() == null ? Relations.findIndex(statement.name(), session) : null;
    }

    /// Whether the named relation is a table that fulfils a condition.
    boolean tableIs(Predicate<TableDescriptor> condition) {
        return relation() instanceof TableDescriptor table && condition.test(table);
    }

    /// Returns the named table, once [#onTable] has found it.
    TableDescriptor table() {
        return Relations.requireTable(statement.name(), session);
    }

    TableDescriptor current(TableDescriptor table) {
        return changes.current(table);
    }

    /// Returns a table as it was before the statement.
    TableDescriptor original(TableDescriptor table) {
        return Objects.requireNonNullElse(original.table(table.oid()), table);
    }

    List<TableDescriptor> childrenOf(TableDescriptor table) {
        return changes.known().childrenOf(table);
    }

    List<TableDescriptor> tree(TableDescriptor table) {
        return Hierarchy.tree(table, changes.known());
    }

    /// Returns a builder for new parts of a table.
    TableBuilder builder(TableDescriptor table) {
        return new TableBuilder(
                session,
                new IdBlock(meta, 1),
                changes.known(),
                table.schema(),
                table.name(),
                table.oid(),
                table.nextColumnId());
    }

    /// Throws an error, or with IF EXISTS or IF NOT EXISTS raises it as a notice.
    void skipOrThrow(boolean maySkip, String noticeState, QuorateException error) {
        if (!maySkip) {
            throw error;
        }
        session.notice(noticeState, error.message() + ", skipping");
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_TABLE_DEFINITION, message);
    }
}
