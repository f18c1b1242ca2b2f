package io.quorate.sql.optimize.range;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.algebra.TableTree.Branch;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.partition.PartitionMap.End;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that may hold rows for which some conditions are true. Immutable.
public final class PartitionFilter {
    /// How many combinations of the values of several columns are hashed.
    private static final int COMBINATIONS_MAX = 1_024;

    private final TableTree tree;

    /// By the positions of a branch's key among the tree's.
    private final Map<List<Integer>, List<Term>> terms = new HashMap<>();

    /// What a statement uses of a tree.
    ///
    /// @param branches the oids of the partitioned tables where a new partition would change the choice
    public record Choice(BitSet members, Set<Long> branches) {
        public static Choice none() {
            return new Choice(new BitSet(), new TreeSet<>());
        }

        public static Choice all(TableTree tree) {
            return new Choice(
                    tree.allMembers(),
                    tree.branches().stream()
                            .map(TableDescriptor::oid)
                            .collect(Collectors.toCollection(TreeSet::new)));
        }
    }

    /// @param conjuncts over a row of the tree's root
    public PartitionFilter(TableTree tree, List<Expr> conjuncts) {
        this.tree = tree;
        addTerms(tree.top(), new Expr.And(tree.hasMisplacedRows() ? List.of() : conjuncts));
    }

    private void addTerms(TableTree.Node node, Expr condition) {
        if (node instanceof Branch branch) {
            terms.computeIfAbsent(
                    branch.keys(),
                    keys ->
                            new KeyPredicates(
                                            KeyColumn.of(
                                                    keys.stream().map(tree.keys()::get).toList(),
                                                    branch.map()),
                                            KnownValues::isKnowable)
                                    .terms(condition));
            branch.partitions().forEach(partition -> addTerms(partition, condition));
        }
    }

    public Choice choose(KnownValues known) {
        Choice choice = Choice.none();
        choose(tree.top(), known, choice);
        return choice;
    }

    private void choose(TableTree.Node node, KnownValues known, Choice choice) {
        switch (node) {
            case TableTree.Member member -> choice.members().set(member.number());
            case Branch branch -> {
                choice.branches().add(branch.table().oid());
                PartitionMap map = branch.map();
                BitSet slots = new BitSet();
                for (Term term : Check.present(terms.get(branch.keys()), "every key has terms")) {
                    Cancellation.step();
                    slots.or(slots(term, map, known));
                }
                BitSet partitions = map.partitionsOf(slots);
                for (int i = partitions.nextSetBit(0); i >= 0; i = partitions.nextSetBit(i + 1)) {
                    choose(branch.partitions().get(i), known, choice);
                }
            }
        }
    }

    /// The slots that may hold rows which satisfy the term.
    static BitSet slots(Term term, PartitionMap map, KnownValues known) {
        // IS NULL also holds for a record of NULLs.
        if (map.types().stream().anyMatch(type -> type.kind() == TypeKind.RECORD)) {
            return map.allSlots();
        }
        return map.strategy() == Partitioning.Strategy.HASH
                ? hashed(term, map, known)
                : ordered(term, map, known);
    }

    /// A column narrows the slots if all before it have one value.
    static BitSet ordered(Term term, PartitionMap map, KnownValues known) {
        BitSet slots = map.allSlots();
        List<Object> prefix = new ArrayList<>();
        for (int column = 0; column == prefix.size() && column < map.types().size(); column++) {
            Object only = null;
            for (Atom atom : term.atoms()) {
                if (atom.column() != column) {
                    continue;
                }
                BitSet allowed = new BitSet();
                List<@Nullable Object> values =
                        atom.comparison().isDiscrete() ? values(atom, known) : null;
                if (values != null) {
                    for (Object value : values) {
                        if (value == null) {
                            map.addNull(allowed);
                        } else {
                            map.addRange(
                                    prefix, new End(value, true), new End(value, true), allowed);
                        }
                    }
                    only = values.size() == 1 ? values.getFirst() : only;
                    slots.and(allowed);
                } else if (!atom.comparison().isDiscrete()
                        && addRange(atom, prefix, map, known, allowed)) {
                    slots.and(allowed);
                }
            }
            if (only != null) {
                prefix.add(only);
            }
        }
        return slots;
    }

    /// False if the operand is unknown.
    private static boolean addRange(
            Atom atom, List<Object> prefix, PartitionMap map, KnownValues known, BitSet slots) {
        KeyComparison comparison = atom.comparison();
        if (comparison == KeyComparison.NOT_NULL) {
            map.addRange(prefix, null, null, slots);
            return true;
        }
        Expr.Constant operand = known.of(atom.operands().getFirst());
        if (operand == null || operand.value() == null) {
            return operand != null;
        }
        if (!known.allows(atom.conversion())) {
            return false;
        }
        KeyConversion.Bound bound =
                atom.conversion().bound(comparison, operand.value(), known::zone);
        if (bound.value() == null) {
            return false;
        }
        End end = new End(bound.value(), bound.inclusive());
        map.addRange(prefix, bound.lower() ? end : null, bound.lower() ? null : end, slots);
        return true;
    }

    /// Hashing needs the values of all columns.
    private static BitSet hashed(Term term, PartitionMap map, KnownValues known) {
        List<@Nullable Object[]> keys = List.<@Nullable Object[]>of(new Object[map.types().size()]);
        for (int column = 0; column < map.types().size(); column++) {
            List<@Nullable Object> values = null;
            for (Atom atom : term.atoms()) {
                if (values == null && atom.column() == column && atom.comparison().isDiscrete()) {
                    values = values(atom, known);
                }
            }
            if (values == null
                    || (column > 0 && (long) keys.size() * values.size() > COMBINATIONS_MAX)) {
                return map.allSlots();
            }
            List<@Nullable Object[]> longer = new ArrayList<>();
            for (@Nullable Object[] key : keys) {
                for (Object value : values) {
                    longer.add(key.clone());
                    longer.getLast()[column] = value;
                }
            }
            keys = longer;
        }
        BitSet slots = new BitSet();
        keys.stream()
                .mapToInt(map::slotOf)
                .filter(slot -> slot != PartitionMap.NONE)
                .forEach(slots::set);
        return slots;
    }

    /// The values of the column that a discrete atom allows, with null for IS NULL; null if they are unknown.
    private static @Nullable List<@Nullable Object> values(Atom atom, KnownValues known) {
        List<@Nullable Object> values = new ArrayList<>(1);
        if (atom.comparison() == KeyComparison.IS_NULL) {
            values.add(null);
        }
        for (Expr operand : atom.operands()) {
            Expr.Constant constant = known.of(operand);
            if (constant == null || !known.allows(atom.conversion())) {
                return null;
            }
            atom.conversion()
                    .forEachEqual(atom.comparison(), constant.value(), known::zone, values::add);
        }
        return values;
    }
}
