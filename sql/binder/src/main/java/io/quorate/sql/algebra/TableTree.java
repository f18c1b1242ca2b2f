package io.quorate.sql.algebra;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.row.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A table with its partitions or inheritors, as a statement sees them: through the columns of the root. Immutable.
public final class TableTree {
    private final TableDescriptor root;
    private final Node top;
    private final List<Member> members;
    private final List<Expr> keys;
    private final boolean hasTriggers;
    private final boolean rewritesUpdates;
    private final boolean hasMisplacedRows;
    private final Map<ByteSlice, Member> byPrefix = new HashMap<>();

    /// By the number of a member.
    private final Map<Integer, List<Step>> paths = new HashMap<>();

    public sealed interface Node {}

    /// From a partitioned table to one of its partitions, as its map numbers them.
    public record Step(Branch branch, int partition) {}

    /// A table that holds rows.
    ///
    /// @param number its position among the members
    /// @param slots for each of its columns, where that stands in a row of the root; -1 for nowhere
    /// @param hidden as in [Rel.Scan]
    /// @param checks its validated CHECK constraints, over its own row, except those that it inherits from the root
    /// @param indexes by the oid of each unique index of a partitioned root, its copy here
    public record Member(
            int number,
            TableDescriptor table,
            List<Integer> slots,
            List<BoundStatement.Assignment> hidden,
            List<Expr> checks,
            Map<Long, IndexDescriptor> indexes)
            implements Node {
        /// What the keys of its rows begin with.
        public ByteSlice prefix() {
            return Keys.ofIndex(table, table.primary()).start();
        }
    }

    /// A partitioned table.
    ///
    /// @param keys the positions of its key's expressions among [#keys()]
    /// @param partitions as `map` numbers them
    public record Branch(
            TableDescriptor table, List<Integer> keys, PartitionMap map, List<Node> partitions)
            implements Node {}

    /// @param root may have further hidden columns, for those that only inheritors have
    /// @param top the root's own node
    /// @param keys the partition keys of all levels, over a row of the root
    public TableTree(TableDescriptor root, Node top, List<Member> members, List<Expr> keys) {
        this.root = root;
        this.top = top;
        this.members = List.copyOf(members);
        this.keys = List.copyOf(keys);
        hasTriggers = members.stream().anyMatch(member -> !member.table().triggers().isEmpty());
        rewritesUpdates = members.stream().anyMatch(member -> member.table().rewritesUpdates());
        members.forEach(member -> byPrefix.put(member.prefix(), member));
        addPaths(top, List.of());
        hasMisplacedRows = branches().stream().anyMatch(table -> table.computed().hasUnfitRows());
    }

    private void addPaths(Node node, List<Step> path) {
        switch (node) {
            case Member member -> paths.put(member.number(), path);
            case Branch branch -> {
                for (int i = 0; i < branch.partitions().size(); i++) {
                    List<Step> longer = new ArrayList<>(path);
                    longer.add(new Step(branch, i));
                    addPaths(branch.partitions().get(i), longer);
                }
            }
        }
    }

    /// The way from the root of a partitioned table down to a member.
    public List<Step> pathTo(Member member) {
        return Check.present(paths.get(member.number()), "the member is a partition");
    }

    public TableDescriptor root() {
        return root;
    }

    public Node top() {
        return top;
    }

    /// In the order in which they are read.
    public List<Member> members() {
        return members;
    }

    public List<Expr> keys() {
        return keys;
    }

    /// Whether a member has any.
    public boolean hasTriggers() {
        return hasTriggers;
    }

    /// Whether an upgrade has found rows outside the bounds of their partitions.
    public boolean hasMisplacedRows() {
        return hasMisplacedRows;
    }

    public boolean isPartitioned() {
        return top instanceof Branch;
    }

    public BitSet allMembers() {
        BitSet all = new BitSet();
        all.set(0, members.size());
        return all;
    }

    /// The member that takes a new row, or the branch in which no partition does.
    ///
    /// @param values gives the row's value of one of [#keys()]
    public Node route(IntFunction<@Nullable Object> values) {
        Node node = top;
        while (node instanceof Branch branch) {
            @Nullable Object[] key = new Object[branch.keys().size()];
            for (int i = 0; i < key.length; i++) {
                key[i] = values.apply(branch.keys().get(i));
            }
            int partition = branch.map().find(key);
            if (partition == PartitionMap.NONE) {
                return branch;
            }
            node = branch.partitions().get(partition);
        }
        return node;
    }

    /// Whether a row's key is that of a member.
    public boolean hasKey(ByteSlice rowKey) {
        return byPrefix.containsKey(rowKey.slice(0, Keys.INDEX_PREFIX_BYTES));
    }

    /// The member that has a row.
    public Member memberOf(ByteSlice rowKey) {
        return Check.present(
                byPrefix.get(rowKey.slice(0, Keys.INDEX_PREFIX_BYTES)),
                "a row of the tree is in a member");
    }

    /// Whether new values in these columns of the root may move a row to another partition.
    public boolean movesRowsBy(int[] positions) {
        if (rewritesUpdates && positions.length > 0) {
            return isPartitioned();
        }
        return keys.stream()
                .map(Exprs::slots)
                .anyMatch(read -> Arrays.stream(positions).anyMatch(read::get));
    }

    /// The partitioned tables of all levels.
    public List<TableDescriptor> branches() {
        List<TableDescriptor> all = new ArrayList<>();
        Deque<Node> open = new ArrayDeque<>(List.of(top));
        while (!open.isEmpty()) {
            if (open.remove() instanceof Branch branch) {
                all.add(branch.table());
                open.addAll(branch.partitions());
            }
        }
        return all;
    }

    /// Two references to a table have equal trees, so that a repeated subquery is recognized. The rest follows from the
    /// descriptors.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof TableTree tree
                        && root.equals(tree.root)
                        && tables().equals(tree.tables()));
    }

    private List<TableDescriptor> tables() {
        return members.stream().map(Member::table).toList();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(root.oid());
    }

    @Override
    public String toString() {
        return "tree of " + root.name();
    }
}
