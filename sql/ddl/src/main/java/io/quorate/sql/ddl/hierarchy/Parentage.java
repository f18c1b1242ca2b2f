package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.PartitionBounds;
import io.quorate.sql.ddl.trigger.TriggerClones;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.CreateTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Makes a table the child of another, and ends that: PARTITION OF, ATTACH and DETACH PARTITION, INHERITS, INHERIT and NO
/// INHERIT. No row moves.
public final class Parentage {
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final InheritedParts parts;

    public Parentage(DdlSession session) {
        this.session = session;
        this.changes = session.changes();
        this.parts = new InheritedParts(session);
    }

    /// The parents that CREATE TABLE names, locked against other changes.
    public List<TableDescriptor> parentsOf(CreateTable statement, String schema) {
        TableStatement.PartitionOf of = statement.partitionOf();
        if (!statement.inherits().isEmpty() && statement.partitionBy() != null) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "cannot create partitioned table as inheritance child");
        }
        List<TableDescriptor> parents = new ArrayList<>();
        for (QualifiedName name : of == null ? statement.inherits() : List.of(of.parent())) {
            TableDescriptor parent = ParentRules.table(name, session);
            if (of == null) {
                ParentRules.requireInheritable(parent);
            } else {
                ParentRules.requirePartitioned(parent);
            }
            ParentRules.requireSamePersistence("create", schema, parent);
            session.principal().requireTrusted(parent, changes.known());
            if (parents.stream().anyMatch(each -> each.oid() == parent.oid())) {
                throw ParentRules.inheritedTwice(parent);
            }
            changes.lock(DdlLock.childrenExclusivelyOf(parent), parent);
            parents.add(changes.current(parent));
        }
        return parents;
    }

    /// Puts a new table below its parents, whose columns it has.
    ///
    /// @param inheritedColumns the ids of those that the statement did not define
    public void adopt(
            TableDescriptor table,
            CreateTable statement,
            List<TableDescriptor> parents,
            List<Integer> inheritedColumns) {
        TableStatement.PartitionOf of = statement.partitionOf();
        if (of != null) {
            TableDescriptor parent = changes.current(parents.getFirst());
            join(
                    table.replicas() == 0
                            ? table.change().replicas(parent.replicas()).build()
                            : table,
                    parent,
                    of.bound());
            return;
        }
        changes.put(
                table.withInheritance(
                        table.inheritance()
                                .withParents(
                                        parents.stream().map(TableDescriptor::oid).toList(), null)
                                .withInheritedColumns(inheritedColumns)));
        // A check is enforced if any parent enforces it.
        parents.stream()
                .flatMap(parent -> Hierarchy.inheritableChecks(parent).stream())
                .sorted(Comparator.comparing(check -> !check.isEnforced()))
                .forEach(check ->
                        parts.giveCheck(
                                check.withValidated(true),
                                table,
                                InheritedParts.checkNamed(check.name(), table) != null));
    }

    /// The caller has locked the parent, which is partitioned.
    public void attach(TableDescriptor found, AlterAction.AttachPartition attach) {
        if (Relations.find(attach.table(), session) instanceof TableDescriptor view
                && view.query() != null) {
            throw ParentRules.notOfMaterializedView("ATTACH PARTITION", view);
        }
        TableDescriptor table = ParentRules.table(attach.table(), session);
        ParentRules.requireAttachable(table, found, changes.known());
        ParentRules.requireAlike(table, found, changes.known(), session.definitions());
        takeOverTree(table);
        join(changes.current(table), changes.current(found), attach.bound());
        for (NotNullDescriptor own : table.notNulls()) {
            if (found.notNullOn(table.columnOf(own).name()) != null) {
                changes.put(changes.current(table).withNotNull(own.withLocal(false)));
            }
        }
    }

    private void join(
            TableDescriptor table, TableDescriptor parent, TableStatement.PartitionBound written) {
        List<TableDescriptor> siblings = changes.known().childrenOf(parent);

        Bound bound =
                new PartitionBounds(parent, Hierarchy.boundsBelow(parent, changes.known()), session)
                        .bound(table.name(), written);
        // Its writers must learn that it takes fewer rows.
        List<TableDescriptor> defaults =
                siblings.stream()
                        .filter(each -> each.inheritance().bound() instanceof Bound.Default)
                        .toList();
        defaults.forEach(this::takeOverTree);
        lockReferenced(parent);

        changes.put(
                table.withInheritance(
                        table.inheritance()
                                .withParents(List.of(parent.oid()), bound)
                                .withInheritedColumns(
                                        table.visibleColumns().stream()
                                                .map(ColumnDescriptor::id)
                                                .toList())));
        for (TableDescriptor each : Hierarchy.tree(changes.current(table), changes.known())) {
            if (!BoundChecks.proveInside(each, changes.current(table), session)) {
                requireRowsInBounds(each);
            }
        }
        for (TableDescriptor rest : defaults) {
            for (TableDescriptor each : Hierarchy.tree(changes.current(rest), changes.known())) {
                if (!BoundChecks.proveOutside(each, parent, bound, session)) {
                    requireRowsInDefault(each);
                }
            }
        }
        parent.checks().forEach(check -> parts.giveCheck(check, table, false));
        parts.giveKeys(parent, table);
        changes.lock(DdlLock.KEEP_ROWS, referringTo(changes.current(table)));
        new TriggerClones(session).attach(parent, table);
    }

    private void requireRowsInBounds(TableDescriptor table) {
        changes.transaction().beginStatement();
        if (Backfill.hasRows(table, changes)) {
            TableDescriptor unchecked = table.withChecks(List.of());

            var conversion = session.conversion(unchecked, unchecked, Map.of());
            Backfill.forEachRow(
                    table,
                    changes,
                    row -> {
                        var _ = conversion.apply(row);
                    });
        }
    }

    private void requireRowsInDefault(TableDescriptor table) {
        try {
            requireRowsInBounds(table);
        } catch (QuorateException error) {
            throw error.code() != ErrorCode.CHECK_VIOLATION
                    ? error
                    : new QuorateException(
                            error.code(),
                            "updated partition constraint for default partition \""
                                    + table.name()
                                    + "\" would be violated by some row",
                            error);
        }
    }

    /// The caller has locked the parent.
    public void detach(TableDescriptor parent, AlterAction.DetachPartition detach) {
        TableDescriptor table = partitionToDetach(parent, detach);
        takeOverUnreferenced(table);
        lockReferenced(parent);
        referringTo(table).forEach(each -> changes.lock(DdlLock.MAY_ALTER, each));
        release(changes.current(table), parent);
    }

    /// Keeps out the writers of the tables that the parent refers to. They would wait for the parent while they hold rows.
    private void lockReferenced(TableDescriptor parent) {
        for (ForeignKeyDescriptor key : parent.foreignKeys()) {
            changes.lock(DdlLock.KEEP_ROWS, ForeignKeys.referencedTree(key, changes.known()));
        }
    }

    /// The tables with a foreign key to a table above the partition.
    private List<TableDescriptor> referringTo(TableDescriptor partition) {
        return Hierarchy.referencesAbove(partition, changes.known()).stream()
                .map(Schema.Reference::table)
                .toList();
    }

    /// The first step of DETACH CONCURRENTLY. The partition's writers go on: their rows are valid in the detached table.
    ///
    /// @return the tables that may still have writers who take them for partitions
    public List<TableDescriptor> detachConcurrently(
            TableDescriptor parent, AlterAction.DetachPartition detach) {
        TableDescriptor table = partitionToDetach(parent, detach);
        changes.lock(DdlLock.childrenOf(parent), parent);
        List<TableDescriptor> tree = Hierarchy.tree(table, changes.known());
        // Rows that refer to it have to be searched for, and a deferred check would no longer look
        // into it.
        if (!Hierarchy.referencesAbove(table, changes.known()).isEmpty()
                || parent.foreignKeys().stream().anyMatch(key -> key.deferral().isDeferrable())) {
            takeOverUnreferenced(table);
        } else {
            tree.forEach(each -> changes.lock(DdlLock.ONLINE, each));
        }
        List<TableDescriptor> before = tree.stream().map(changes::current).toList();
        CheckDescriptor check = BoundChecks.replacing(changes.current(table), session);
        release(changes.current(table), parent);
        if (check != null) {
            parts.addHeldCheck(check, table);
        }
        before.forEach(each -> changes.put(changes.current(each).compatibleWith(each)));
        return tree.stream().map(changes::current).toList();
    }

    private TableDescriptor partitionToDetach(
            TableDescriptor parent, AlterAction.DetachPartition detach) {
        requirePartitioned(parent);
        TableDescriptor table = ParentRules.table(detach.table(), session);
        if (!table.inheritance().parents().contains(parent.oid())) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"%s\" is not a partition of relation \"%s\""
                            .formatted(table.name(), parent.name()));
        }
        if (detach.mode() == AlterAction.DetachPartition.Mode.FINALIZE) {
            throw DdlErrors.noPendingDetach(table.name());
        }
        Hierarchy.tree(table, changes.known()).forEach(this::requireOwnerIfItHasCode);
        return table;
    }

    /// A detached table keeps the code that it has inherited, and from then on runs it as its own
    /// owner. So the parent's owner cannot decide that alone.
    private void requireOwnerIfItHasCode(TableDescriptor table) {
        Schema schema = changes.known();
        if (!session.principal().owns(Securable.of(table))
                && Computation.in(table, schema).stream()
                        .anyMatch(each ->
                                each.kind() == Computation.Kind.CHECK
                                        || !DependencyClosure.of(each, schema)
                                                .isTrustedBy(table.ownerIn(schema)))) {
            throw Securable.of(table)
                    .notOwned()
                    .withDetail("The partition would keep checks or functions of its parent.")
                    .withHint("Detach it as a role that owns both tables.");
        }
    }

    private void takeOverUnreferenced(TableDescriptor table) {
        // Also waits for the transactions that have referred to one of its rows.
        takeOverTree(table);
        for (Schema.Reference reference : Hierarchy.referencesAbove(table, changes.known())) {
            // A transaction that keeps its snapshot must see all referring rows.
            if (changes.keepsSnapshot()) {
                changes.lock(
                        DdlLock.EXTEND,
                        Hierarchy.withPartitions(reference.table(), changes.known()));
            }
            ForeignKeys.requireUnreferenced(changes.current(table), reference, session);
        }
    }

    public void inherit(TableDescriptor found, AlterAction.Inherit inherit) {
        if (found.inheritance().isPartition() || found.isPartitioned()) {
            throw ParentRules.wrongType(
                    "cannot change inheritance of %s"
                            .formatted(
                                    found.inheritance().isPartition()
                                            ? "a partition"
                                            : "partitioned table"));
        }
        TableDescriptor parent = ParentRules.table(inherit.parent(), session);
        ParentRules.requireInheritable(parent);
        ParentRules.requireSamePersistence("attach", found.schema(), parent);
        changes.lock(DdlLock.childrenOf(parent), parent);
        takeOverTree(found);
        TableDescriptor table = changes.current(found);
        ParentRules.refuseCycle(table, parent, changes.known());
        List<Long> parents = new ArrayList<>(table.inheritance().parents());
        if (parents.contains(parent.oid())) {
            throw ParentRules.inheritedTwice(parent);
        }
        ParentRules.requireAlike(table, parent, changes.known(), session.definitions());
        TriggerClones.inherit(table);
        parents.add(parent.oid());
        changes.put(table.withInheritance(table.inheritance().withParents(parents, null)));
    }

    public void disinherit(TableDescriptor table, AlterAction.NoInherit action) {
        if (table.inheritance().isPartition()) {
            throw ParentRules.wrongType("cannot change inheritance of a partition");
        }
        TableDescriptor parent = ParentRules.table(action.parent(), session);
        if (!table.inheritance().parents().contains(parent.oid())) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"%s\" is not a parent of relation \"%s\""
                            .formatted(parent.name(), table.name()));
        }
        changes.lock(DdlLock.childrenOf(parent), parent);
        release(changes.takeOver(table), parent);
    }

    /// What only that parent gave the table becomes its own.
    private void release(TableDescriptor table, TableDescriptor parent) {
        Inheritance rest =
                table.inheritance()
                        .withParents(
                                table.inheritance().parents().stream()
                                        .filter(oid -> oid != parent.oid())
                                        .toList(),
                                null);
        TableDescriptor released = table.withInheritance(rest);
        Schema schema = changes.known();
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (Hierarchy.parentsWithColumn(column.name(), released, schema) == 0) {
                rest = rest.withColumn(column.id(), false);
            }
        }
        for (Inheritance.Link link : table.inheritance().links()) {
            if (table.checks().stream()
                    .noneMatch(check ->
                            check.oid() == link.oid()
                                    && Hierarchy.parentsWithCheck(check.name(), released, schema)
                                            > 0)) {
                rest = rest.withLink(link.oid(), 0);
            }
        }
        TablePlacement placement = PlacementOptions.detached(table, schema);
        changes.put(table.change().inheritance(rest).placement(placement).build());
        new TriggerClones(session).detach(changes.current(table));
    }

    public static void requirePartitioned(TableDescriptor table) {
        if (!table.isPartitioned()) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "table \"" + table.name() + "\" is not partitioned");
        }
    }

    private void takeOverTree(TableDescriptor table) {
        List<TableDescriptor> tree = Hierarchy.tree(table, changes.known());
        changes.lock(DdlLock.ALTER, tree);
        tree.forEach(each -> session.refusePending(each, "ALTER TABLE"));
    }
}
