package io.quorate.sql.placement;

import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.placement.ColocationGroup.Member;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Derives the co-location groups of one database, and the placement rules of its tables.
///
/// Tables are linked by foreign keys between the first columns of their primary keys, and by labels. A partitioned table
/// holds no keys, but passes a link on to its partitions. Linked tables form one group for each [locality][PlacementRule#locality].
public final class DatabasePlacement {
    /// Every slice costs a region for each member. Tables beyond this stay out, old partitions first.
    public static final int MEMBERS_MAX = 256;

    /// The root of a group is the first in this order.
    private static final Comparator<Candidate> ROOT_FIRST =
            Comparator.comparing((Candidate each) -> each.table.inheritance().isPartition())
                    .thenComparing(each -> each.refersToOther)
                    .thenComparingLong(each ->
                            each.table.inheritance().isPartition()
                                    ? -each.table.oid()
                                    : each.table.oid());

    private final Schema schema;

    /// By oid.
    private final Map<Long, Candidate> candidates = new LinkedHashMap<>();

    private final PlacementRule ofDatabase;
    private final Map<Long, PlacementRule> rules = new HashMap<>();
    private final List<ColocationGroup> groups = new ArrayList<>();
    private final Set<Long> beyondLimit = new HashSet<>();

    /// A table that may join a group, as a node of a union-find forest.
    private static final class Candidate {
        final TableDescriptor table;
        final TablePlacement options;
        final ColocatedKeys.KeyType type;
        Candidate parent = this;
        boolean refersToOther;
        boolean isReferredTo;

        Candidate(TableDescriptor table, TablePlacement options, ColocatedKeys.KeyType type) {
            this.table = table;
            this.options = options;
            this.type = type;
        }

        Candidate representative() {
            Candidate at = this;
            while (!at.parent.equals(at)) {
                at.parent = at.parent.parent;
                at = at.parent;
            }
            return at;
        }

        void link(Candidate other) {
            representative().parent = other.representative();
        }

        int firstColumn() {
            return table.primary().columnIds().getFirst();
        }
    }

    /// A label counts only among the tables of one owner, so that nobody joins another role's group unasked.
    private record Label(String name, long owner, ColocatedKeys.KeyType type) {}

    public DatabasePlacement(Schema schema) {
        this.schema = schema;
        ofDatabase = InheritedRules.ofDatabase(schema);
        for (TableDescriptor table : schema.tables()) {
            if (!Schema.isTemporary(table.schema())) {
                consider(table);
            }
        }
        linkByForeignKeys();
        linkByLabels();
        Map<Candidate, List<Candidate>> linked = new LinkedHashMap<>();
        for (Candidate each : candidates.values()) {
            linked.computeIfAbsent(each.representative(), _ -> new ArrayList<>()).add(each);
        }
        linked.values().forEach(this::divideByZone);
    }

    Schema schema() {
        return schema;
    }

    List<ColocationGroup> groups() {
        return groups;
    }

    /// Whether the table stays out of its group because that is full.
    public boolean isBeyondLimit(TableDescriptor table) {
        return beyondLimit.contains(table.oid());
    }

    /// The rule of the database itself, which its large objects have.
    PlacementRule rule() {
        return InheritedRules.consistent(ofDatabase);
    }

    PlacementRule ruleOf(TableDescriptor table) {
        return InheritedRules.consistent(rules.getOrDefault(table.oid(), ofDatabase));
    }

    /// The table's parameters, with those that it has from the tables that it is a partition of.
    public static TablePlacement optionsOf(TableDescriptor table, Schema schema) {
        TablePlacement options = TablePlacement.NONE;
        for (TableDescriptor each : Hierarchy.lineage(table, schema)) {
            options = options.below(each.placement());
        }
        return options;
    }

    /// The [common type][ColocatedKeys#commonType] of the first key column; null if the table's key cannot join a group.
    public static ColocatedKeys.@Nullable KeyType keyTypeOf(TableDescriptor table) {
        SqlType type =
                table.hasHiddenRowId() || table.primary().hashBuckets() > 0
                        ? null
                        : ColocatedKeys.commonType(new Member(table, table.primary()).firstType());
        return type == null
                ? null
                : new ColocatedKeys.KeyType(
                        type, table.primary().orders().getFirst().localeFor(type));
    }

    /// False if the table has no group or rule, and no effect on those of other tables.
    static boolean mayHaveGroupOrRule(TableDescriptor table, Schema schema) {
        return schema.database().settings().keySet().stream()
                        .anyMatch(TablePlacement.RULE::contains)
                || Hierarchy.lineage(table, schema).stream().anyMatch(each -> each.replicas() > 0)
                || !optionsOf(table, schema).equals(TablePlacement.NONE)
                || table.secondary().stream()
                        .anyMatch(index -> hasFirstColumn(table, index.columnIds()))
                || table.foreignKeys().stream()
                        .anyMatch(key -> hasFirstColumn(table, key.columnIds()))
                || Hierarchy.lineage(table, schema).stream()
                        .flatMap(each -> schema.referencesTo(each).stream())
                        .anyMatch(each -> hasFirstColumn(each.table(), each.key().columnIds()));
    }

    /// Whether the first column of the table's primary key is among some columns.
    private static boolean hasFirstColumn(TableDescriptor table, List<Integer> columnIds) {
        return !table.hasHiddenRowId()
                && columnIds.contains(table.primary().columnIds().getFirst());
    }

    private void consider(TableDescriptor table) {
        TablePlacement options = optionsOf(table, schema);
        rules.put(table.oid(), InheritedRules.ofTable(table, schema, ofDatabase));
        ColocatedKeys.KeyType type = keyTypeOf(table);
        if (type != null && !Boolean.FALSE.equals(options.colocate())) {
            candidates.put(table.oid(), new Candidate(table, options, type));
        }
    }

    private void linkByForeignKeys() {
        for (Candidate child : candidates.values()) {
            for (ForeignKeyDescriptor key : child.table.foreignKeys()) {
                Candidate parent = candidates.get(key.referencedTable());
                if (parent != null && joinsFirstColumns(key, child, parent)) {
                    child.link(parent);
                    child.refersToOther |= !parent.equals(child);
                    parent.isReferredTo = true;
                }
            }
        }
        // A partition has copies of its parent's foreign keys, but those that refer to it name the
        // parent.
        for (Candidate partition : candidates.values()) {
            for (TableDescriptor table : Hierarchy.lineage(partition.table, schema)) {
                Candidate above = candidates.get(table.oid());
                if (above != null && above.isReferredTo && above.type.equals(partition.type)) {
                    partition.link(above);
                }
            }
        }
    }

    private static boolean joinsFirstColumns(
            ForeignKeyDescriptor key, Candidate child, Candidate parent) {
        int position = key.referencedColumnIds().indexOf(parent.firstColumn());
        return position >= 0
                && key.columnIds().get(position) == child.firstColumn()
                && child.type.equals(parent.type);
    }

    private void linkByLabels() {
        Map<Label, Candidate> first = new HashMap<>();
        for (Candidate each : candidates.values()) {
            String name = each.options.colocationGroup();
            if (name != null) {
                Label label = new Label(name, schema.ownerOf(each.table.oid()), each.type);
                each.link(first.computeIfAbsent(label, _ -> each));
            }
        }
    }

    /// Tables without a zone of their own follow the only zone among the linked tables, or of several the root's. That holds only for the
    /// preferred zone: a table is not confined because a linked one is.
    private void divideByZone(List<Candidate> linked) {
        linked.sort(ROOT_FIRST);
        List<String> named =
                linked.stream()
                        .map(each -> each.options.leaderZone())
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList();
        String followed =
                named.size() == 1 ? named.getFirst() : linked.getFirst().options.leaderZone();
        Map<PlacementRule, List<Candidate>> byZone = new LinkedHashMap<>();
        for (Candidate each : linked) {
            if (followed != null && each.options.leaderZone() == null) {
                rules.computeIfPresent(
                        each.table.oid(), (_, rule) -> rule.withLeaderZone(followed));
            }
            byZone.computeIfAbsent(ruleOf(each.table).locality(), _ -> new ArrayList<>()).add(each);
        }
        byZone.values().forEach(this::addGroup);
    }

    /// @param tables the root first
    private void addGroup(List<Candidate> tables) {
        List<Member> members = new ArrayList<>();
        for (Candidate each : tables) {
            List<Member> own = membersOf(each);
            if (countOf(members) + countOf(own) <= MEMBERS_MAX) {
                members.addAll(own);
            } else {
                beyondLimit.add(each.table.oid());
            }
        }
        if (countOf(members) < 2) {
            return;
        }
        members.sort(Comparator.comparing(member -> member.range().start()));
        String name =
                tables.stream()
                        .map(each -> each.options.colocationGroup())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(tables.getFirst().table.name());
        List<KeySpan> spans =
                members.stream()
                        .map(Member::range)
                        .map(range -> new KeySpan(range.start(), range.end()))
                        .toList();
        List<SqlType> types = members.stream().map(Member::firstType).toList();
        groups.add(
                new ColocationGroup(
                        name,
                        tables.getFirst().table.oid(),
                        members,
                        new ColocatedKeys(spans, types, tables.getFirst().type.locale())));
    }

    /// Counts the members that users know. The records of an index only follow their table.
    private static long countOf(List<Member> members) {
        return members.stream().filter(member -> !IndexRecords.areRecords(member.index())).count();
    }

    private static List<Member> membersOf(Candidate candidate) {
        TableDescriptor table = candidate.table;
        return table.isPartitioned()
                ? List.of()
                : IndexRecords.storedIndexes(table).stream()
                        .filter(index -> isOrderedAsRows(index, candidate))
                        .map(index -> new Member(table, index))
                        .toList();
    }

    /// NULLS FIRST does not matter, since a column of the primary key is never NULL.
    private static boolean isOrderedAsRows(IndexDescriptor index, Candidate candidate) {
        if (index.method() != AccessMethod.BTREE
                || index.hashBuckets() > 0
                || index.columnIds().getFirst() != candidate.firstColumn()) {
            return false;
        }
        ColumnOrder order = index.orders().getFirst();
        return !order.descending()
                && Objects.equals(order.localeFor(candidate.type.type()), candidate.type.locale());
    }
}
