package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.PartitionKeys;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a child the checks, indexes and foreign keys of its parent, and so the tables below it. What the child already
/// has is linked instead of built again. The caller has taken these tables over.
public final class InheritedParts {
    private final DdlSession session;
    private final SchemaTransaction changes;

    public InheritedParts(DdlSession session) {
        this.session = session;
        this.changes = session.changes();
    }

    private List<TableDescriptor> childrenOf(TableDescriptor table) {
        return changes.known().childrenOf(table);
    }

    /// The indexes and foreign keys of a partitioned table. An index that is being built counts, since its build may
    /// have passed the other partitions by the time this one is visible.
    void giveKeys(TableDescriptor parent, TableDescriptor partition) {
        for (IndexDescriptor index : parent.indexes()) {
            if (!index.columnIds().isEmpty() && index.state() != IndexDescriptor.State.DROPPING) {
                giveIndex(index, parent, partition, true);
            }
        }
        parent.foreignKeys().forEach(key -> giveForeignKey(key, parent, partition));
    }

    /// Hands down what a table has gained.
    public void handDown(TableDescriptor before) {
        TableDescriptor table = changes.current(before);
        for (TableDescriptor child : childrenOf(table)) {
            for (CheckDescriptor check : Hierarchy.inheritableChecks(table)) {
                if (before.checks().stream().noneMatch(old -> old.oid() == check.oid())) {
                    giveCheck(check, child, true);
                }
            }
            if (!table.isPartitioned()) {
                continue;
            }
            for (IndexDescriptor index : table.indexes()) {
                if (!index.columnIds().isEmpty() && before.index(index.oid()) == null) {
                    giveIndex(index, table, child, false);
                }
            }
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                if (before.foreignKeys().stream().noneMatch(old -> old.oid() == key.oid())) {
                    giveForeignKey(key, table, child);
                }
            }
        }
    }

    /// @param tellsMerge whether a check that the child has already is worth a notice
    void giveCheck(CheckDescriptor check, TableDescriptor found, boolean tellsMerge) {
        TableDescriptor child = changes.current(found);
        CheckDescriptor own = checkNamed(check.name(), child);
        boolean clashes =
                own == null
                        ? child.hasConstraint(check.name())
                        : !session.definitions()
                                .areSame(own.expressionSql(), check.expressionSql(), child);
        if (clashes) {
            throw ConstraintChanges.taken(child, check.name());
        }
        if (own != null) {
            requireMergeable(check, own, child, "relation");
            if (tellsMerge) {
                session.notice(
                        "00000",
                        "merging constraint \"" + check.name() + "\" with inherited definition");
            }
            if (child.inheritance().isPartition()) {
                link(child, own.oid(), check.oid());
            }
            return;
        }
        if (check.validated() && Backfill.hasRows(child, changes)) {
            ConstraintChanges.validate(check, child, Author.OWNER, session);
        }
        CheckDescriptor copy = check.withOid(changes.newId());
        changes.put(
                child.withChecks(Stream.concat(child.checks().stream(), Stream.of(copy)).toList()));
        link(child, copy.oid(), check.oid());
        childrenOf(child).forEach(below -> giveCheck(copy, below, tellsMerge));
    }

    /// Adds a check that all rows are known to satisfy, also those of transactions that are still writing.
    void addHeldCheck(CheckDescriptor check, TableDescriptor found) {
        TableDescriptor table = changes.current(found);
        changes.put(
                table.withChecks(
                        Stream.concat(table.checks().stream(), Stream.of(check)).toList()));
        for (TableDescriptor child : childrenOf(table)) {
            CheckDescriptor copy = check.withOid(changes.newId());
            addHeldCheck(copy, child);
            link(child, copy.oid(), check.oid());
        }
    }

    /// Throws 42P17 if a child's own check is weaker than its parent's, or is NO INHERIT.
    ///
    /// @param noun what the message calls the child
    static void requireMergeable(
            CheckDescriptor check, CheckDescriptor own, TableDescriptor child, String noun) {
        boolean isNoInherit = child.inheritance().noInherit().contains(own.oid());
        if (isNoInherit
                || (check.isEnforced() && !own.isEnforced())
                || (check.validated() && !own.validated())) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "constraint \"%s\" conflicts with %s constraint on %s \"%s\""
                            .formatted(
                                    check.name(),
                                    isNoInherit ? "non-inherited" : own.validity().sql().strip(),
                                    noun,
                                    child.name()));
        }
    }

    public static @Nullable CheckDescriptor checkNamed(String name, TableDescriptor table) {
        return table.checks().stream()
                .filter(check -> check.name().equals(name))
                .findAny()
                .orElse(null);
    }

    private void giveIndex(
            IndexDescriptor index,
            TableDescriptor parent,
            TableDescriptor found,
            boolean mustBeComplete) {
        TableDescriptor partition = changes.current(found);
        if (!adoptIndex(index, parent, partition, mustBeComplete)) {
            IndexDescriptor copy = copyIndex(index, parent, partition, false);
            childrenOf(partition)
                    .forEach(below ->
                            giveIndex(copy, changes.current(partition), below, mustBeComplete));
        }
    }

    /// False if the partition has no index like the parent's.
    ///
    /// @param mustBeComplete false to adopt also an index that some partitions below still lack, which leaves the parent's
    ///     invalid until they have it
    boolean adoptIndex(
            IndexDescriptor index,
            TableDescriptor parent,
            TableDescriptor partition,
            boolean mustBeComplete) {
        if (Hierarchy.copyOf(index.oid(), partition) != null) {
            return true;
        }
        for (IndexDescriptor own : partition.indexes()) {
            if (partition.inheritance().originOf(own.oid()) == 0
                    && serves(own, partition, index, parent)
                    && (mustBeComplete
                            ? Hierarchy.isComplete(own, partition, changes.known())
                            : own.isValid())) {
                link(partition, own.oid(), index.oid());
                return true;
            }
        }
        return false;
    }

    /// For the partition alone.
    IndexDescriptor copyIndex(
            IndexDescriptor index,
            TableDescriptor parent,
            TableDescriptor partition,
            boolean isOnline) {
        if (index.isDistinct()) {
            PartitionKeys.checkKey(
                    partition,
                    index.isPrimaryKey(),
                    parent.columnsOf(index).stream()
                            .limit(index.columnIds().size())
                            .filter(column -> !column.isHidden())
                            .map(ColumnDescriptor::name)
                            .toList());
        }
        IndexDescriptor copy = IndexChanges.copy(index, parent, partition, isOnline, session);
        link(partition, copy.oid(), index.oid());
        return copy;
    }

    /// Whether a partition's index can be its part of the parent's.
    boolean serves(
            IndexDescriptor own,
            TableDescriptor partition,
            IndexDescriptor index,
            TableDescriptor parent) {
        return (index.constraint() == null || own.constraint() != null)
                && haveSameEntries(own, partition, index, parent);
    }

    /// Whether two indexes have the same entries for the same rows.
    boolean haveSameEntries(
            IndexDescriptor own,
            TableDescriptor partition,
            IndexDescriptor index,
            TableDescriptor parent) {
        List<ColumnDescriptor> ownColumns = columnsAndPredicate(own, partition);
        List<ColumnDescriptor> columns = columnsAndPredicate(index, parent);
        // The two forms of a deferrable primary key may sort differently, but have one equality.
        boolean isAlike =
                own.isPrimaryKey() && index.isPrimaryKey() && index.deferral().isDeferrable()
                        ? own.deferral() == index.deferral()
                                && own.columnIds().size() == index.columnIds().size()
                        : properties(own).equals(properties(index));
        return isAlike
                && ownColumns.size() == columns.size()
                && IntStream.range(0, columns.size())
                        .allMatch(i -> isSame(ownColumns.get(i), columns.get(i), partition));
    }

    private static List<Object> properties(IndexDescriptor index) {
        return List.of(
                index.isDistinct(),
                index.deferral(),
                index.isPartial(),
                index.orders(),
                index.nullsNotDistinct(),
                index.withHashBuckets(0).attributes().stream()
                        .filter(each -> !(each instanceof IndexAttribute.UnicodeClasses))
                        .filter(each -> !(each instanceof IndexAttribute.LongTerms))
                        .filter(each -> !(each instanceof IndexAttribute.Recorded))
                        .filter(each -> !(each instanceof IndexAttribute.PrimaryKey))
                        .filter(each -> !(each instanceof IndexAttribute.Hints))
                        .map(IndexAttribute::withoutOptions)
                        .toList());
    }

    private static List<ColumnDescriptor> columnsAndPredicate(
            IndexDescriptor index, TableDescriptor table) {
        Stream<ColumnDescriptor> predicate =
                table.columns().stream().filter(column -> column.id() == index.predicateId());
        return Stream.concat(table.columnsOf(index).stream(), predicate).toList();
    }

    /// An expression or predicate of an index is a hidden column.
    private boolean isSame(
            ColumnDescriptor own, ColumnDescriptor other, TableDescriptor partition) {
        return own.isHidden() == other.isHidden()
                && (own.isHidden()
                        ? session.definitions()
                                .areSame(own.expressionSql(), other.expressionSql(), partition)
                        : own.name().equals(other.name()));
    }

    private void giveForeignKey(
            ForeignKeyDescriptor key, TableDescriptor parent, TableDescriptor found) {
        TableDescriptor partition = changes.current(found);
        ForeignKeyDescriptor like =
                key.withColumns(id -> Hierarchy.columnIn(partition, parent, id).id());
        for (ForeignKeyDescriptor own : partition.foreignKeys()) {
            if (partition.inheritance().originOf(own.oid()) == 0
                    && own.equals(like.withOid(own.oid()).withName(own.name()))) {
                link(partition, own.oid(), key.oid());
                return;
            }
        }
        // Without rows the referenced table needs no new version: its writers check which
        // partitions there are.
        if (Backfill.hasRows(partition, changes)) {
            TableDescriptor referenced = ForeignKeys.referenced(key, changes.known());
            changes.lock(DdlLock.EXTEND, Hierarchy.withPartitions(referenced, changes.known()));
            ForeignKeys.validate(like, partition, changes.current(referenced), session);
        }
        String columns = String.join("_", partition.columnNames(like.columnIds()));
        ForeignKeyDescriptor copy =
                like.withOid(changes.newId())
                        .withName(
                                partition.hasConstraint(key.name())
                                        ? DefaultNames.choose(
                                                partition.name(),
                                                columns,
                                                "fkey",
                                                name -> !partition.hasConstraint(name))
                                        : key.name());
        changes.put(
                changes.current(partition)
                        .withForeignKeys(
                                Stream.concat(partition.foreignKeys().stream(), Stream.of(copy))
                                        .toList()));
        link(partition, copy.oid(), key.oid());
        childrenOf(partition)
                .forEach(below -> giveForeignKey(copy, changes.current(partition), below));
    }

    /// Writers need not know of links.
    ///
    /// @param origin 0 makes the object the table's own
    public void link(TableDescriptor found, long oid, long origin) {
        TableDescriptor table = changes.current(found);
        changes.put(
                table.withInheritance(table.inheritance().withLink(oid, origin))
                        .compatibleWith(table));
    }
}
