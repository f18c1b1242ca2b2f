package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.NotNullNames;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Applies a step of ALTER TABLE to a table and to the tables below it that the step reaches.
public final class TreeAlterations {
    private static final String HINT = "Do not specify the ONLY keyword.";
    private static final String ADDED = "constraint must be added to child tables too";
    private static final String REMOVED =
            "cannot remove constraint from only the partitioned table when partitions exist";

    private final TableChanges tables;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final InheritedParts parts;
    private final Schema original;
    private final boolean only;

    /// @param original the schema before the statement
    /// @param only whether the statement says ONLY
    public TreeAlterations(
            TableChanges tables,
            IndexChanges indexes,
            Schema original,
            boolean only,
            DdlSession session) {
        this.tables = tables;
        this.session = session;
        this.changes = session.changes();
        this.parts = new InheritedParts(indexes, session);
        this.original = original;
        this.only = only;
    }

    public void apply(List<AlterAction> step, TableDescriptor found) {
        TableDescriptor table = current(found);
        AlterAction action = step.getFirst();
        if (action instanceof AlterAction.AddConstraint(Constraint.NotNullOn written, _)) {
            addNotNull(written, table);
        } else {
            applyToTree(step.stream().map(each -> onColumn(each, table)).toList(), table);
        }
        if (!isSkipped(action, table)) {
            DeclaredNotNulls notNulls = new DeclaredNotNulls();
            notNulls.add(action);
            notNulls.applyTo(table, session);
        }
        // ONLY and USING INDEX can validate a constraint without reaching the children.
        for (NotNullDescriptor old : table.notNulls()) {
            NotNullDescriptor now =
                    old.validated() ? null : current(table).notNullNamed(old.name());
            if (now != null && now.validated() && !now.noInherit()) {
                NotNullNames.requireInChildren(table.columnOf(old).name(), table, changes.known());
            }
        }
    }

    /// Whether an action declares no NOT NULL, because the table has the column already, or because
    /// SET NOT NULL with ONLY finds a constraint that is NO INHERIT.
    private boolean isSkipped(AlterAction action, TableDescriptor table) {
        if (action instanceof AlterAction.SetNotNull set) {
            NotNullDescriptor known = table.notNullOn(set.column().text());
            return only && known != null && known.noInherit() && known.validated();
        }
        return action instanceof AlterAction.AddColumn add
                && table.column(add.column().name().text()) != null;
    }

    /// Prepares the tables for ADD NOT NULL. [NotNullNames] then stores the constraint in each.
    private void addNotNull(Constraint.NotNullOn written, TableDescriptor table) {
        Name name = DeclaredNotNulls.columnOf(written);
        ColumnDescriptor column = ColumnChanges.columnOf(table, name.text());
        boolean isInherited = !written.noInherit() || table.handsDownNotNull(column);
        List<AlterAction> set = List.of(new AlterAction.SetNotNull(name, written.position()));
        if (written.notValid()) {
            if (isInherited && leavesChildrenOut(table)) {
                throw invalid(ADDED);
            }
            changes.lock(DdlLock.ALTER, table);
            // The new versions refuse writers that do not know the constraint.
            for (TableDescriptor each : isInherited ? takeOver(table) : List.of(table)) {
                changes.put(current(each).change().build());
            }
        } else if (isInherited) {
            applyToTree(set, table);
        } else {
            alter(set, table);
        }
    }

    /// Turns DROP of a NOT NULL constraint into DROP NOT NULL.
    private static AlterAction onColumn(AlterAction action, TableDescriptor table) {
        NotNullDescriptor dropped =
                action instanceof AlterAction.DropConstraint drop
                        ? table.notNullNamed(drop.name().text())
                        : null;
        return dropped == null
                ? action
                : new AlterAction.DropNotNull(
                        new Name(table.columnOf(dropped).name(), 0), action.position());
    }

    private void applyToTree(List<AlterAction> step, TableDescriptor table) {
        if (table.inheritance().equals(Inheritance.NONE) && childrenOf(table).isEmpty()) {
            alter(step, table);
            return;
        }
        switch (step.getFirst()) {
            case AlterAction.AddColumn _ -> addColumns(step, table);
            case AlterAction.DropColumn drop -> dropColumn(drop, table);
            case AlterAction.AlterType _ -> changeTypes(step, table);
            case AlterAction.RenameColumn rename -> renameColumn(rename, table);
            case AlterAction.SetNotNull set -> setNotNull(set, table);
            case AlterAction.DropNotNull drop when original.has(Difference.NAMED_NOT_NULL) ->
                    dropNamedNotNull(drop, table);
            case AlterAction.DropNotNull drop -> dropNotNull(drop, table);
            case AlterAction.DropExpression drop -> dropExpression(drop, table);
            case AlterAction.SetDefault _, AlterAction.DropDefault _ ->
                    alterAll(step, takeOver(table));
            case AlterAction.AddConstraint add -> addConstraint(add, table);
            case AlterAction.DropConstraint drop -> dropConstraint(drop, table);
            case AlterAction.RenameConstraint rename -> renameConstraint(rename, table);
            case AlterAction.ValidateConstraint validate -> validate(validate, table);
            case AlterAction.AlterConstraint alter -> alterConstraint(alter, table);
            case AlterAction.SplitAt split -> tables.split(withRows(table), split, session);
            case AlterAction.Scatter _ -> tables.scatter(withRows(table), session);
            case AlterAction.TransferLeader transfer ->
                    tables.transfer(withRows(table), transfer, session);
            case AlterAction.SplitAtBuckets _, AlterAction.SplitAtRandom _ ->
                    alterAll(step, withRows(table));
            case AlterAction.SetTriggers set ->
                    new TriggerChanges(session).setState(set, current(table), only);
            default -> alter(step, table);
        }
    }

    private void alter(List<AlterAction> step, TableDescriptor table) {
        tables.apply(step, current(table), originalOf(table), session);
    }

    private void alterAll(List<AlterAction> step, List<TableDescriptor> all) {
        all.forEach(each -> alter(step, each));
    }

    /// The table, or those of its partitions that hold rows.
    private List<TableDescriptor> withRows(TableDescriptor table) {
        return Hierarchy.withPartitions(current(table), changes.known()).stream()
                .filter(each -> !each.isPartitioned())
                .toList();
    }

    /// Takes over the table and, without ONLY, those below it, all at once.
    private List<TableDescriptor> takeOver(TableDescriptor table) {
        List<TableDescriptor> all = only ? List.of(table) : Hierarchy.tree(table, changes.known());
        changes.lock(DdlLock.ALTER, all);
        all.stream().skip(1).forEach(each -> session.refusePending(each, "ALTER TABLE"));
        return all;
    }

    private boolean leavesChildrenOut(TableDescriptor table) {
        return only && !childrenOf(table).isEmpty();
    }

    private void addColumns(List<AlterAction> step, TableDescriptor found) {
        if (found.inheritance().isPartition()) {
            throw ParentRules.wrongType("cannot add column to a partition");
        }
        takeOver(found);
        TableDescriptor before = current(found);
        alter(step, before);
        DeclaredNotNulls notNulls = new DeclaredNotNulls();
        step.forEach(notNulls::add);
        TableDescriptor table = current(found);
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (before.positionOf(column.id()) >= 0) {
                continue;
            }
            if (leavesChildrenOut(table)) {
                throw invalid("column must be added to child tables too");
            }
            if (column.identity() != ColumnDescriptor.Identity.NONE
                    && !table.isPartitioned()
                    && !childrenOf(table).isEmpty()) {
                throw invalid(
                        "cannot recursively add identity column to table that has child tables");
            }
            ColumnDescriptor inherited =
                    notNulls.noInheritColumns().contains(column.name())
                            ? column.withNotNull(false)
                            : column;
            childrenOf(table).forEach(child -> inheritColumn(inherited, child));
        }
        parts.handDown(before);
    }

    private void inheritColumn(ColumnDescriptor column, TableDescriptor found) {
        TableDescriptor child = current(found);
        ColumnDescriptor own = child.column(column.name());
        if (own != null) {
            ParentRules.requireAlike(own, column, child, session.changes().known());
            ColumnChanges.requireSameGeneration(column, child, session.definitions());
            session.notice(
                    "00000",
                    "merging definition of column \"%s\" for child \"%s\""
                            .formatted(column.name(), child.name()));
            return;
        }
        TableChanges.inheritColumn(column, child, session);
        if (column.identity() != ColumnDescriptor.Identity.NONE) {
            TableDescriptor filled = current(child);
            changes.put(
                    filled.withColumns(
                            filled.columns().stream()
                                    .map(each ->
                                            each.id() == child.nextColumnId()
                                                    ? each.withIdentity(
                                                                    ColumnDescriptor.Identity.NONE)
                                                            .withDefault(null)
                                                    : each)
                                    .toList(),
                            filled.nextColumnId()));
        }
        childrenOf(child).forEach(below -> inheritColumn(column, below));
    }

    private void dropColumn(AlterAction.DropColumn drop, TableDescriptor table) {
        String name = drop.column().text();
        if (table.column(name) == null) {
            alter(List.of(drop), table);
            return;
        }
        refuseInherited("drop", name, table);
        if (table.isPartitioned() && leavesChildrenOut(table)) {
            throw invalid(
                            "cannot drop column from only the partitioned table when partitions exist")
                    .withHint(HINT);
        }
        changes.lock(DdlLock.ALTER, Hierarchy.tree(table, changes.known()));
        takeOver(table);
        dropColumn(name, drop.cascade(), table);
    }

    /// A child keeps a column that it defines itself, or has from another parent too.
    private void dropColumn(String name, boolean cascade, TableDescriptor table) {
        TableChanges.dropColumn(name, cascade, current(table), session);
        for (TableDescriptor found : childrenOf(table)) {
            TableDescriptor child = current(found);
            ColumnDescriptor column = child.column(name);
            if (column == null) {
                continue;
            }
            if (only) {
                changes.put(
                        child.withInheritance(child.inheritance().withColumn(column.id(), false)));
            } else if (child.inheritance().inheritedColumns().contains(column.id())
                    && Hierarchy.parentsWithColumn(name, child, changes.known()) == 0) {
                dropColumn(name, cascade, child);
            }
        }
    }

    private void changeTypes(List<AlterAction> step, TableDescriptor table) {
        for (AlterAction action : step) {
            String name =
                    ColumnChanges.columnOf(table, ((AlterAction.AlterType) action).column().text())
                            .name();
            refuseInherited("alter", name, table);
            if (leavesChildrenOut(table)) {
                throw invalid(
                        "type of inherited column \"%s\" must be changed in child tables too"
                                .formatted(name));
            }
            refuseOtherParents("alter", name, table);
        }
        TableChanges.changeTypes(
                step,
                takeOver(table).stream().map(this::current).toList(),
                this::originalOf,
                session);
    }

    private void renameColumn(AlterAction.RenameColumn rename, TableDescriptor table) {
        String name = rename.from().text();
        if (leavesChildrenOut(table)) {
            throw invalid(
                    "inherited column \"%s\" must be renamed in child tables too".formatted(name));
        }
        refuseInherited("rename", name, table);
        refuseOtherParents("rename", name, table);
        List<TableDescriptor> all = Hierarchy.tree(table, changes.known());
        changes.lock(DdlLock.ALTER, all);
        alterAll(List.of(rename), all);
    }

    private void refuseInherited(String verb, String column, TableDescriptor table) {
        if (Hierarchy.parentsWithColumn(column, table, changes.known()) > 0) {
            throw invalid("cannot %s inherited column \"%s\"".formatted(verb, column));
        }
    }

    /// A table below it may have the column from a parent that the statement does not reach.
    private void refuseOtherParents(String verb, String column, TableDescriptor table) {
        List<TableDescriptor> tree = Hierarchy.tree(table, changes.known());
        Set<Long> reached = tree.stream().map(TableDescriptor::oid).collect(Collectors.toSet());
        for (TableDescriptor each : tree) {
            if (Hierarchy.parents(each, changes.known()).stream()
                    .anyMatch(parent ->
                            !reached.contains(parent.oid()) && parent.column(column) != null)) {
                throw invalid(
                        "cannot %s inherited column \"%s\"".formatted(verb, column)
                                + (verb.equals("alter")
                                        ? " of relation \"" + each.name() + "\""
                                        : ""));
            }
        }
    }

    private void setNotNull(AlterAction.SetNotNull set, TableDescriptor table) {
        if (only && table.isPartitioned()) {
            requireNotNullBelow(set.column(), table);
        }
        alterAll(List.of(set), takeOver(table));
    }

    private void requireNotNullBelow(Name column, TableDescriptor table) {
        for (TableDescriptor partition : childrenOf(table)) {
            if (!ColumnChanges.columnOf(partition, column.text()).notNull()) {
                throw invalid(ADDED)
                        .withDetail(
                                "Column \"%s\" of relation \"%s\" is not already NOT NULL."
                                        .formatted(column.text(), partition.name()))
                        .withHint(HINT);
            }
        }
    }

    private void dropNotNull(AlterAction.DropNotNull drop, TableDescriptor table) {
        if (table.isPartitioned() && leavesChildrenOut(table)) {
            throw invalid(REMOVED).withHint(HINT);
        }
        TableDescriptor parent = Hierarchy.partitionedParent(table, changes.known());
        String name = ColumnChanges.columnOf(table, drop.column().text()).name();
        if (parent != null && ColumnChanges.columnOf(parent, name).notNull()) {
            throw invalid("column \"" + name + "\" is marked NOT NULL in parent table");
        }
        alterAll(List.of(drop), takeOver(table));
    }

    private void dropNamedNotNull(AlterAction.DropNotNull drop, TableDescriptor table) {
        NotNullDescriptor notNull = table.notNullOn(drop.column().text());
        if (notNull != null && inheritsNotNull(drop.column().text(), table)) {
            throw droppedInherited(notNull.name(), table);
        }
        changes.lock(DdlLock.ALTER, Hierarchy.tree(table, changes.known()));
        takeOver(table);
        dropWithInherited(drop, table);
    }

    /// A child keeps a NOT NULL that it declares itself, or has from another parent too.
    private void dropWithInherited(AlterAction.DropNotNull drop, TableDescriptor table) {
        String column = drop.column().text();
        alter(List.of(drop), table);
        for (TableDescriptor found : childrenOf(table)) {
            TableDescriptor child = current(found);
            NotNullDescriptor own = child.notNullOn(column);
            if (own == null || own.isLocal() || inheritsNotNull(column, child)) {
                continue;
            }
            if (only) {
                changes.put(child.withNotNull(own.withLocal(true)));
            } else {
                dropWithInherited(drop, child);
            }
        }
    }

    private boolean inheritsNotNull(String column, TableDescriptor table) {
        return !Hierarchy.notNullsAbove(column, table, changes.known()).isEmpty();
    }

    private void dropExpression(AlterAction.DropExpression drop, TableDescriptor table) {
        if (leavesChildrenOut(table)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
        }
        if (Hierarchy.parentsWithColumn(drop.column().text(), table, changes.known()) > 0) {
            throw invalid("cannot drop generation expression from inherited column");
        }
        alterAll(List.of(drop), takeOver(table));
    }

    private void addConstraint(AlterAction.AddConstraint add, TableDescriptor found) {
        Constraint constraint = add.constraint();
        if (constraint instanceof Constraint.ForeignKey key && only && found.isPartitioned()) {
            throw ParentRules.wrongType(
                    "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\""
                            .formatted(found.name(), key.table().last()));
        }
        boolean isInherited =
                constraint instanceof Constraint.Check check
                        ? !check.noInherit()
                        : found.isPartitioned();
        if (constraint instanceof Constraint.Check check && isInherited) {
            if (leavesChildrenOut(found)) {
                throw invalid(ADDED);
            }
            if (makesLocal(check, found)) {
                return;
            }
        }
        if (constraint instanceof Constraint.Key key
                && key.primary()
                && !childrenOf(found).isEmpty()) {
            for (Name column : key.columns()) {
                if (found.column(column.text()) != null) {
                    setNotNull(new AlterAction.SetNotNull(column, key.position()), found);
                }
            }
        }
        if (isInherited) {
            takeOver(found);
        }
        TableDescriptor before = current(found);
        alter(List.of(add), before);
        if (isInherited && !only) {
            parts.handDown(before);
        }
    }

    /// A check that repeats an inherited one is merged with it.
    private boolean makesLocal(Constraint.Check check, TableDescriptor table) {
        CheckDescriptor known =
                check.name() == null ? null : InheritedParts.checkNamed(check.name().text(), table);
        if (known == null
                || table.inheritance().isPartition()
                || table.inheritance().originOf(known.oid()) == 0
                || !session.definitions()
                        .areSame(
                                known.expressionSql(),
                                session.definitions().check(check.condition(), table),
                                table)) {
            return false;
        }
        if (check.notEnforced() && known.isEnforced()) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "constraint \"%s\" conflicts with NOT ENFORCED constraint on relation \"%s\""
                            .formatted(known.name(), table.name()));
        }
        session.notice(
                "00000", "merging constraint \"" + known.name() + "\" with inherited definition");
        parts.link(table, known.oid(), 0);
        if (!check.notEnforced() && !known.isEnforced()) {
            takeOver(table).forEach(each -> enforce(known.name(), current(each)));
        }
        if (!check.notEnforced() && !check.notValid() && !known.validated()) {
            alterAll(
                    List.of(new AlterAction.ValidateConstraint(new Name(known.name(), 0), 0)),
                    takeOver(table));
        }
        return true;
    }

    /// Makes a NOT ENFORCED check hold for new rows.
    private void enforce(String name, TableDescriptor table) {
        List<CheckDescriptor> checks = new ArrayList<>(table.checks());
        checks.replaceAll(check ->
                check.name().equals(name) && !check.isEnforced()
                        ? new CheckDescriptor(
                                check.oid(), name, check.expressionSql(), Validity.NOT_VALID)
                        : check);
        changes.put(table.withChecks(checks));
    }

    private void dropConstraint(AlterAction.DropConstraint drop, TableDescriptor table) {
        String name = drop.name().text();
        long oid = ConstraintChanges.oidOf(name, table);
        if (oid != 0 && isInherited(name, table)) {
            throw droppedInherited(name, table);
        }
        boolean isCheck = isHandedDownCheck(name, table);
        if (oid == 0 || !(isCheck || table.isPartitioned())) {
            alter(List.of(drop), table);
            return;
        }
        // PostgreSQL 18 allows this, and only that version has NOT ENFORCED.
        if (isCheck
                && !table.hasNotEnforced(name)
                && table.isPartitioned()
                && leavesChildrenOut(table)) {
            throw invalid(REMOVED).withHint(HINT);
        }
        List<TableDescriptor> tree = Hierarchy.tree(table, changes.known());
        changes.lock(DdlLock.ALTER, tree);
        tree.forEach(each -> session.refusePending(each, "ALTER TABLE"));
        if (isCheck) {
            dropCheck(drop, table);
        } else {
            alter(List.of(drop), table);
        }
    }

    private void dropCheck(AlterAction.DropConstraint drop, TableDescriptor table) {

        alter(List.of(drop), table);
        for (TableDescriptor found : childrenOf(table)) {
            TableDescriptor child = current(found);
            CheckDescriptor check = InheritedParts.checkNamed(drop.name().text(), child);
            if (check == null) {
                continue;
            }
            if (only) {
                parts.link(child, check.oid(), 0);
            } else if (child.inheritance().originOf(check.oid()) != 0
                    && !inheritsCheck(check.name(), child)) {
                dropCheck(drop, child);
            }
        }
    }

    private void renameConstraint(AlterAction.RenameConstraint rename, TableDescriptor table) {
        String name = rename.from().text();
        NotNullDescriptor notNull = table.notNullNamed(name);
        if (notNull == null ? !isHandedDownCheck(name, table) : notNull.noInherit()) {
            alter(List.of(rename), table);
            return;
        }
        if (leavesChildrenOut(table)) {
            throw invalid(
                    "inherited constraint \"%s\" must be renamed in child tables too"
                            .formatted(name));
        }
        List<TableDescriptor> tree = Hierarchy.tree(table, changes.known());
        changes.lock(DdlLock.ALTER, tree);
        // A child's NOT NULL may have a name of its own, and older children may lack a check.
        alterAll(
                List.of(rename),
                tree.stream()
                        .filter(each ->
                                notNull == null
                                        ? InheritedParts.checkNamed(name, each) != null
                                        : each.notNullNamed(name) != null)
                        .toList());
        if ((notNull != null && inheritsNotNull(table.columnOf(notNull).name(), table))
                || tree.stream().anyMatch(each -> inheritsCheck(name, current(each)))) {
            throw invalid("cannot rename inherited constraint \"" + name + "\"");
        }
    }

    private void validate(AlterAction.ValidateConstraint validate, TableDescriptor table) {
        String name = validate.name().text();
        NotNullDescriptor notNull = table.notNullNamed(name);
        if (notNull != null && !notNull.validated() && !notNull.noInherit()) {
            validateNotNull(table.columnOf(notNull).name(), table);
            return;
        }
        CheckDescriptor check = InheritedParts.checkNamed(name, table);
        boolean reachesChildren =
                check != null
                        && check.isEnforced()
                        && !check.validated()
                        && isHandedDownCheck(name, table);
        if (reachesChildren && leavesChildrenOut(table)) {
            throw invalid("constraint must be validated on child tables too");
        }
        alterAll(
                List.of(validate),
                reachesChildren ? Hierarchy.tree(table, changes.known()) : List.of(table));
    }

    /// Validates the constraints of a column in a whole tree, where their names may differ.
    private void validateNotNull(String column, TableDescriptor table) {
        if (leavesChildrenOut(table)) {
            throw invalid("constraint must be validated on child tables too");
        }
        for (TableDescriptor each : Hierarchy.tree(table, changes.known())) {
            changes.lock(DdlLock.ONLINE, each);
            ColumnChanges.validateNotNull(
                    ColumnChanges.columnOf(current(each), column), current(each), session);
        }
    }

    private void alterConstraint(AlterAction.AlterConstraint alter, TableDescriptor table) {
        String name = alter.name().text();
        if (table.foreignKeys().stream().noneMatch(key -> key.name().equals(name))) {
            alter(List.of(alter), table);
            return;
        }
        if (isInherited(name, table)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "cannot alter constraint \"%s\" on relation \"%s\""
                                    .formatted(name, table.name()))
                    .withHint("You may alter the constraint it derives from, instead.");
        }
        List<TableDescriptor> tree = Hierarchy.withPartitions(table, changes.known());
        changes.lock(DdlLock.ALTER, tree);
        tree.forEach(each -> session.refusePending(each, "ALTER TABLE"));
        withCopies(ConstraintChanges.oidOf(name, table), table)
                .forEach((each, copy) ->
                        alter(
                                List.of(
                                        new AlterAction.AlterConstraint(
                                                new Name(copy, 0),
                                                alter.deferral(),
                                                alter.enforced(),
                                                alter.position())),
                                tableOf(each)));
    }

    /// The names of a key or foreign key and of its copies, by the oid of the table, from the top.
    private Map<Long, String> withCopies(long constraint, TableDescriptor table) {
        Map<Long, String> names = new LinkedHashMap<>();
        Set<Long> oids = new HashSet<>(Set.of(constraint));
        for (TableDescriptor each : Hierarchy.withPartitions(current(table), changes.known())) {
            ConstraintChanges.constraintsOf(each)
                    .forEach((name, oid) -> {
                        if (oid == constraint || oids.contains(each.inheritance().originOf(oid))) {
                            oids.add(oid);
                            names.put(each.oid(), name);
                        }
                    });
        }
        return names;
    }

    /// Whether a parent requires the constraint of the table.
    private boolean isInherited(String constraint, TableDescriptor table) {
        return inheritsCheck(constraint, table)
                || table.inheritance().originOf(ConstraintChanges.oidOf(constraint, table)) != 0;
    }

    private boolean inheritsCheck(String name, TableDescriptor table) {
        return Hierarchy.parentsWithCheck(name, table, changes.known()) > 0;
    }

    private static boolean isHandedDownCheck(String name, TableDescriptor table) {
        return Hierarchy.inheritableChecks(table).stream()
                .anyMatch(check -> check.name().equals(name));
    }

    private List<TableDescriptor> childrenOf(TableDescriptor table) {
        return changes.known().childrenOf(table);
    }

    private TableDescriptor tableOf(long oid) {
        return Check.present(changes.known().table(oid), "it is taken over");
    }

    private TableDescriptor originalOf(TableDescriptor table) {
        return Objects.requireNonNullElse(original.table(table.oid()), table);
    }

    private TableDescriptor current(TableDescriptor table) {
        return TableChanges.current(changes, table);
    }

    private static QuorateException droppedInherited(String constraint, TableDescriptor table) {
        return invalid(
                "cannot drop inherited constraint \"%s\" of relation \"%s\""
                        .formatted(constraint, table.name()));
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_TABLE_DEFINITION, message);
    }
}
