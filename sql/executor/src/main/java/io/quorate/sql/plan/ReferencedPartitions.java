package io.quorate.sql.plan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.row.TableRows;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The unique index of a partitioned table that a foreign key refers to. Each partition has its own part of it.
public final class ReferencedPartitions {
    private final TableTree tree;
    private final long index;
    private final List<TableRows> rows;
    private final List<TableDescriptor> tables;
    private final Set<Long> oids;

    /// For each key of the tree, its position among the columns of the index.
    private final List<Integer> positions;

    public ReferencedPartitions(TableTree tree, IndexDescriptor index) {
        this.tree = tree;
        this.index = index.oid();
        rows = tree.members().stream().map(member -> new TableRows(member.table())).toList();
        tables = rows.stream().map(TableRows::table).toList();
        oids = tables.stream().map(TableDescriptor::oid).collect(Collectors.toSet());
        // A unique index has all columns of the keys.
        positions =
                tree.keys().stream()
                        .map(key ->
                                index.columnIds()
                                        .indexOf(
                                                tree.root()
                                                        .columns()
                                                        .get(Exprs.slots(key).nextSetBit(0))
                                                        .id()))
                        .toList();
    }

    public List<TableDescriptor> tables() {
        return tables;
    }

    public boolean contains(long table) {
        return oids.contains(table);
    }

    /// Whether the schema has the same partitions, with the same definitions, at every level.
    public boolean isCurrent(Schema schema) {
        return isCurrent(tree.top(), schema);
    }

    private static boolean isCurrent(TableTree.Node node, Schema schema) {
        return switch (node) {
            case TableTree.Member member ->
                    member.table().equals(schema.table(member.table().oid()));
            case TableTree.Branch branch ->
                    branch.table().equals(schema.table(branch.table().oid()))
                            && schema.childrenOf(branch.table()).size()
                                    == branch.partitions().size()
                            && branch.partitions().stream()
                                    .allMatch(each -> isCurrent(each, schema));
        };
    }

    /// The key of the entry for the values of the index's columns; null if no partition could have it.
    public @Nullable ByteSlice keyOf(@Nullable Object[] values) {
        return tree.route(key -> values[positions.get(key)]) instanceof TableTree.Member member
                ? rows.get(member.number()).prefix(indexOf(member), values)
                : null;
    }

    @Nullable UsageCounter counterOf(@Nullable Object[] values) {
        return tree.route(key -> values[positions.get(key)]) instanceof TableTree.Member member
                ? UsageCounter.ofIndex(member.table().oid(), indexOf(member).oid())
                : null;
    }

    private IndexDescriptor indexOf(TableTree.Member member) {
        return Check.present(member.indexes().get(index), "a referenced index is complete");
    }
}
