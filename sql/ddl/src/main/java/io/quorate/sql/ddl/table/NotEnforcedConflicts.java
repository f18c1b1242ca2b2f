package io.quorate.sql.ddl.table;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes NOT ENFORCED constraints out of the way of other definitions, each with a notice. Release
/// 0.5.0 stored none, so its programs expect them to hold no name and to depend on nothing.
public record NotEnforcedConflicts(DdlSession session) {
    /// Frees the names that an action of ALTER TABLE gives to new constraints, and returns the
    /// current table.
    public TableDescriptor freeNames(AlterAction action, TableDescriptor table) {
        if (action instanceof AlterAction.AddConstraint add) {
            freeName(add.constraint(), table);
        } else if (action instanceof AlterAction.AddColumn add
                && table.column(add.column().name().text()) == null) {
            add.column().constraints().stream()
                    .filter(Constraint.Key.class::isInstance)
                    .forEach(key -> freeName(key, table));
        }
        return current(table);
    }

    /// Frees the default names that new keys have taken in a table and the tables below it.
    public void freeKeyNames(TableDescriptor table) {
        for (TableDescriptor each : Hierarchy.tree(current(table), schema())) {
            for (IndexDescriptor index : each.indexes()) {
                if (index.constraint() != null) {
                    freeName(index.name(), each);
                }
            }
        }
    }

    /// Frees the written or default name of a new constraint, and returns the current table.
    TableDescriptor freeName(Constraint added, TableDescriptor table) {
        Name written = added.name();
        if (written != null) {
            freeName(written.text(), table);
        } else if (added instanceof Constraint.Key key && key.usingIndex() != null) {
            freeName(key.usingIndex().text(), table);
        } else if (added instanceof Constraint.Check check && !check.notEnforced()) {
            Set<String> columns = StoredExpressions.columns(check.condition());
            freeDefaultName(columns.size() == 1 ? columns.iterator().next() : "", "check", table);
        } else if (added instanceof Constraint.ForeignKey key && !key.notEnforced()) {
            freeDefaultName(
                    key.columns().stream().map(Name::text).collect(Collectors.joining("_")),
                    "fkey",
                    table);
        }
        return current(table);
    }

    /// Drops the table's NOT ENFORCED constraint of this name with its inherited copies, and returns
    /// the current table. A partition needs its copy of a foreign key, so that is renamed instead.
    public TableDescriptor freeName(String name, TableDescriptor found) {
        if (!current(found).hasNotEnforced(name)) {
            return current(found);
        }
        session.changes().lock(DdlLock.ALTER, Hierarchy.tree(found, schema()));
        TableDescriptor table = current(found);
        if (table.foreignKeys().stream()
                .anyMatch(key ->
                        key.name().equals(name) && table.inheritance().originOf(key.oid()) != 0)) {
            rename(name, "", "fkey", table);
        } else if (table.hasNotEnforced(name)) {
            session.notice("00000", "replacing NOT ENFORCED constraint \"" + name + "\"");
            dropWithCopies(name, table);
        }
        return current(table);
    }

    private void dropWithCopies(String name, TableDescriptor table) {
        Cascade.drop(addressOf(oidOf(name, table)), false, session);
        for (TableDescriptor found : schema().childrenOf(table)) {
            TableDescriptor child = current(found);
            if (child.hasNotEnforced(name)
                    && child.inheritance().originOf(oidOf(name, child)) != 0
                    && Hierarchy.inheritableChecks(table).stream()
                            .anyMatch(check -> check.name().equals(name))
                    && Hierarchy.parentsWithCheck(name, child, schema()) == 0) {
                dropWithCopies(name, child);
            }
        }
    }

    /// Renames the NOT ENFORCED constraint whose name an enforced one would get by default.
    private void freeDefaultName(String columns, String label, TableDescriptor table) {
        String name =
                new ObjectNames(schema())
                        .chooseEnforced(table.schema(), table.name(), columns, label);
        if (table.hasNotEnforced(name)) {
            session.changes().lock(DdlLock.ALTER, Hierarchy.tree(table, schema()));
            rename(name, columns, label, table);
        }
    }

    /// Gives a NOT ENFORCED constraint and its inherited copies the next default name that is free.
    private void rename(String name, String columns, String label, TableDescriptor table) {
        List<TableDescriptor> tree = Hierarchy.tree(current(table), schema());
        Predicate<String> isFree =
                free ->
                        tree.stream()
                                .noneMatch(each -> schema().hasConstraint(each.schema(), free));
        String to = DefaultNames.choose(table.name(), columns, label, isFree);
        session.notice(
                "00000", "renaming NOT ENFORCED constraint \"%s\" to \"%s\"".formatted(name, to));
        for (TableDescriptor each : tree) {
            if (each.hasNotEnforced(name)) {
                List<CheckDescriptor> checks = new ArrayList<>(each.checks());
                checks.replaceAll(check ->
                        !check.isEnforced() && check.name().equals(name)
                                ? check.withName(to)
                                : check);
                List<ForeignKeyDescriptor> keys = new ArrayList<>(each.foreignKeys());
                keys.replaceAll(key ->
                        !key.isEnforced() && key.name().equals(name) ? key.withName(to) : key);
                session.changes().put(each.withChecks(checks).withForeignKeys(keys));
            }
        }
    }

    /// Returns a new table without the NOT ENFORCED constraints whose names others have.
    public TableDescriptor withoutRepeatedNames(TableDescriptor table) {
        TableDescriptor enforced = keeping(table, _ -> false);
        Set<String> names = new HashSet<>(ConstraintChanges.constraintsOf(enforced).keySet());
        return keeping(
                table,
                name -> {
                    boolean isFree = names.add(name);
                    if (!isFree) {
                        new ConstraintFallbacks(session)
                                .noteLeftOut(
                                        new Name(name, 0), ConstraintChanges.taken(table, name));
                    }
                    return isFree;
                });
    }

    /// @param isKept tests the name of each NOT ENFORCED constraint once
    private static TableDescriptor keeping(TableDescriptor table, Predicate<String> isKept) {
        List<CheckDescriptor> checks =
                table.checks().stream()
                        .filter(check -> check.isEnforced() || isKept.test(check.name()))
                        .toList();
        List<ForeignKeyDescriptor> keys =
                table.foreignKeys().stream()
                        .filter(key -> key.isEnforced() || isKept.test(key.name()))
                        .toList();
        // A change raises the version, by which an upgrade recognizes a table as it was created.
        return checks.equals(table.checks()) && keys.equals(table.foreignKeys())
                ? table
                : table.change().checks(checks).foreignKeys(keys).build();
    }

    /// Drops the NOT ENFORCED checks that name a type or routine which is about to change.
    public void dropChecksUsing(CatalogObject used) {
        Use use = new Use(used.oid(), 0);
        dropChecks(
                schema().referrersOf(used, TableDescriptor.class),
                (check, _) -> Uses.of(check.expressionSql(), schema()).contains(use));
    }

    /// Drops the NOT ENFORCED checks that do not fit the new column types of a table. They reach its
    /// row type by a cast or by the result of a routine.
    public void dropUnfitChecks(TableDescriptor changed) {
        Map<Long, TableDescriptor> users = new TreeMap<>(Map.of(changed.oid(), current(changed)));
        Stream.concat(
                        Stream.of(changed),
                        schema().referrersOf(changed, RoutineDescriptor.class).stream())
                .flatMap(used -> schema().referrersOf(used, TableDescriptor.class).stream())
                .forEach(user -> users.put(user.oid(), user));
        dropChecks(users.values(), (check, table) -> !binds(check, table));
    }

    private boolean binds(CheckDescriptor check, TableDescriptor table) {
        try {
            var _ = session.definitions().bindCheck(check.expressionSql(), table);
            return true;
        } catch (QuorateException error) {
            if (!ConstraintFallbacks.blamesDefinition(error)) {
                throw error;
            }
            return false;
        }
    }

    private void dropChecks(
            Collection<TableDescriptor> tables,
            BiPredicate<CheckDescriptor, TableDescriptor> isInTheWay) {
        List<Long> oids = new ArrayList<>();
        for (TableDescriptor table : tables) {
            for (CheckDescriptor check : table.checks()) {
                if (!check.isEnforced() && isInTheWay.test(check, table)) {
                    noteDropped(check.name(), table);
                    oids.add(check.oid());
                }
            }
        }
        drop(oids);
    }

    /// Drops the NOT ENFORCED foreign keys that refer to an index which is about to change.
    void dropKeysUsing(IndexDescriptor index, TableDescriptor table) {
        List<Long> oids = new ArrayList<>();
        for (Schema.Reference each : schema().referencesTo(table)) {
            if (!each.key().isEnforced() && each.key().referencedIndex() == index.oid()) {
                noteDropped(each.key().name(), each.table());
                oids.add(each.key().oid());
            }
        }
        drop(oids);
    }

    private void noteDropped(String name, TableDescriptor table) {
        session.notice(
                "00000",
                "dropping NOT ENFORCED constraint \"%s\" of relation \"%s\""
                        .formatted(name, table.name()));
    }

    private void drop(List<Long> oids) {
        if (!oids.isEmpty()) {
            new Cascade(oids.stream().map(NotEnforcedConflicts::addressOf).toList(), session)
                    .drop(false);
        }
    }

    /// Returns the oid of the table's NOT ENFORCED constraint of this name, which a key may share.
    private static long oidOf(String name, TableDescriptor table) {
        return Stream.concat(
                        table.checks().stream()
                                .filter(each -> !each.isEnforced() && each.name().equals(name))
                                .map(CheckDescriptor::oid),
                        table.foreignKeys().stream()
                                .filter(each -> !each.isEnforced() && each.name().equals(name))
                                .map(ForeignKeyDescriptor::oid))
                .findFirst()
                .orElseThrow();
    }

    private static CommentTarget addressOf(long constraint) {
        return new CommentTarget(CommentTarget.CONSTRAINT, constraint, 0);
    }

    private TableDescriptor current(TableDescriptor table) {
        return TableChanges.current(session.changes(), table);
    }

    private Schema schema() {
        return session.changes().known();
    }
}
