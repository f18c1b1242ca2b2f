package io.quorate.sql.optimize.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.sql.optimize.search.JoinOrder.Edge;
import io.quorate.sql.optimize.search.JoinOrder.Tree;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JoinOrderTest {
    private final SplittableRandom random = new SplittableRandom(7);

    @Test
    void noOrderIsCheaperThanTheOneChosen() {
        for (int round = 0; round < 200; round++) {
            double[] rows = rows(2 + random.nextInt(5));
            List<Edge> conditions = chain(rows.length);
            conditions.add(condition(random.nextInt(rows.length), random.nextInt(rows.length)));
            conditions.removeIf(condition -> condition.parts().cardinality() < 2);
            double chosen = cost(new JoinOrder(rows, conditions).choose(), rows, conditions).cost();
            double cheapest = cheapest(leaves(rows), rows, conditions);
            assertThat(chosen).isCloseTo(cheapest, within(cheapest * 1e-9));
        }
    }

    @Test
    void manyPartsAreJoinedSmallestFirst() {
        double[] rows = IntStream.range(0, 40).mapToDouble(i -> 1000 - i).toArray();
        List<Edge> conditions = new ArrayList<>();
        for (int part = 1; part < rows.length; part++) {
            conditions.add(new Edge(of(part - 1, part), 0.001));
        }
        conditions.add(new Edge(of(3, 20, 39), 0.5));
        Tree tree = new JoinOrder(rows, conditions).choose();
        assertThat(parts(tree)).isEqualTo(of(IntStream.range(0, 40).toArray()));
        assertThat(contains(tree, new Tree.Pair(new Tree.Leaf(38), new Tree.Leaf(39)))).isTrue();
    }

    @Test
    void tooManyPartsAreJoinedAsWritten() {
        double[] rows = rows(201);
        JoinOrder order = new JoinOrder(rows, chain(rows.length));
        assertThat(order.choose()).isEqualTo(order.asWritten());
    }

    private double[] rows(int parts) {
        return IntStream.range(0, parts).mapToDouble(_ -> 1 + random.nextInt(100_000)).toArray();
    }

    private List<Edge> chain(int parts) {
        List<Edge> conditions = new ArrayList<>();
        for (int part = 1; part < parts; part++) {
            conditions.add(condition(part - 1, part));
        }
        return conditions;
    }

    private Edge condition(int one, int other) {
        return new Edge(of(one, other), 1.0 / (1 + random.nextInt(10_000)));
    }

    private static BitSet of(int... parts) {
        BitSet set = new BitSet();
        IntStream.of(parts).forEach(set::set);
        return set;
    }

    private record Joined(BitSet parts, double rows, double cost) {}

    private static Joined cost(Tree tree, double[] rows, List<Edge> conditions) {
        return switch (tree) {
            case Tree.Leaf(int part) -> new Joined(of(part), rows[part], 0);
            case Tree.Pair(Tree left, Tree right) ->
                    join(cost(left, rows, conditions), cost(right, rows, conditions), conditions);
        };
    }

    private static Joined join(Joined left, Joined right, List<Edge> conditions) {
        BitSet parts = (BitSet) left.parts().clone();
        parts.or(right.parts());
        double joined = left.rows() * right.rows();
        for (Edge condition : conditions) {
            if (isWithin(condition, parts)
                    && !isWithin(condition, left.parts())
                    && !isWithin(condition, right.parts())) {
                joined *= condition.selectivity();
            }
        }
        joined = Math.max(1, joined);
        return new Joined(parts, joined, left.cost() + right.cost() + joined);
    }

    private static boolean isWithin(Edge condition, BitSet parts) {
        return condition.parts().stream().allMatch(parts::get);
    }

    private static List<Joined> leaves(double[] rows) {
        List<Joined> leaves = new ArrayList<>();
        for (int part = 0; part < rows.length; part++) {
            leaves.add(new Joined(of(part), rows[part], 0));
        }
        return leaves;
    }

    /// Tries every pair that a condition connects, and what can come of it.
    private static double cheapest(List<Joined> open, double[] rows, List<Edge> conditions) {
        if (open.size() == 1) {
            return open.getFirst().cost();
        }
        double cheapest = Double.POSITIVE_INFINITY;
        for (int i = 0; i < open.size(); i++) {
            for (int j = i + 1; j < open.size(); j++) {
                Joined left = open.get(i);
                Joined right = open.get(j);
                if (conditions.stream()
                        .noneMatch(condition ->
                                condition.parts().intersects(left.parts())
                                        && condition.parts().intersects(right.parts()))) {
                    continue;
                }
                List<Joined> rest = new ArrayList<>(open);
                rest.remove(j);
                rest.set(i, join(left, right, conditions));
                cheapest = Math.min(cheapest, cheapest(rest, rows, conditions));
            }
        }
        return cheapest;
    }

    private static BitSet parts(Tree tree) {
        return switch (tree) {
            case Tree.Leaf(int part) -> of(part);
            case Tree.Pair(Tree left, Tree right) -> {
                BitSet parts = parts(left);
                BitSet others = parts(right);
                assertThat(parts.intersects(others)).isFalse();
                parts.or(others);
                yield parts;
            }
        };
    }

    private static boolean contains(Tree tree, Tree wanted) {
        return tree.equals(wanted)
                || tree instanceof Tree.Pair(Tree left, Tree right)
                        && (contains(left, wanted) || contains(right, wanted));
    }
}
