package io.quorate.sql.function.textsearch;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Not;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import io.quorate.sql.type.textsearch.TsQueryOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A query as `ts_rewrite` sees it: AND and OR take any number of operands, whose order does not matter. Immutable.
final class QueryTree implements Comparable<QueryTree> {
    private static final int DEPTH_MAX = 500;

    /// A term, or an operator whose own operands mean nothing here.
    private final Node head;

    /// From right to left.
    private final List<QueryTree> operands;

    private final int nodes;
    private final int depth;

    private QueryTree(Node head, List<QueryTree> operands) {
        this.head = head;
        this.operands = operands;
        int count = Math.max(1, operands.size() - 1);
        int deepest = 0;
        for (QueryTree operand : operands) {
            count += operand.nodes;
            deepest = Math.max(deepest, operand.depth);
            TsQuery.checkNodes(count);
        }
        nodes = count;
        depth = deepest + 1;
    }

    /// With the operators as they were written. Null for the empty query.
    static @Nullable QueryTree of(TsQuery query) {
        Deque<QueryTree> done = new ArrayDeque<>();
        for (Node node : query.postfix()) {
            List<QueryTree> operands =
                    switch (node) {
                        case Term _ -> List.of();
                        case Not _ -> List.of(done.pop());
                        case Binary _ -> List.of(done.pop(), done.pop());
                    };
            done.push(new QueryTree(node, operands));
        }
        return done.peek();
    }

    TsQuery toQuery() {
        checkDepth(depth);
        return TsQuery.of(toNode());
    }

    /// Replaces each part that equals the target, or the target's operands among those of the same operator. Substitutes
    /// are not searched. Null if nothing remains.
    ///
    /// @param target [#canonical], like this tree
    /// @param substitute null to remove the part
    @Nullable QueryTree replace(QueryTree target, @Nullable QueryTree substitute) {
        Cancellation.step();
        if (compareTo(target) == 0) {
            return substitute;
        }
        if (operands.isEmpty()) {
            return this;
        }
        List<QueryTree> others = without(target);
        List<QueryTree> searched = new ArrayList<>(others == null ? operands : others);
        int place = -1;
        if (others != null && substitute != null) {
            checkDepth(substitute.depth);
            QueryTree sorted = substitute.sorted();
            place = (int) others.stream().filter(each -> each.compareTo(sorted) <= 0).count();
            searched.add(place, sorted);
        }
        List<QueryTree> results = new ArrayList<>();
        for (int i = 0; i < searched.size(); i++) {
            QueryTree operand = searched.get(i);
            QueryTree result = i == place ? operand : operand.replace(target, substitute);
            if (result != null) {
                results.add(result);
            }
        }
        if (results.isEmpty()) {
            return null;
        }
        return results.size() == 1 && head instanceof Binary
                ? results.getFirst()
                : new QueryTree(head, results);
    }

    /// The operands that remain without the target's; null unless those are some of them.
    private @Nullable List<QueryTree> without(QueryTree target) {
        if (!isSameOperator(target) || operands.size() <= target.operands.size()) {
            return null;
        }
        List<QueryTree> others = new ArrayList<>();
        int found = 0;
        for (QueryTree operand : operands) {
            if (found < target.operands.size()
                    && operand.compareTo(target.operands.get(found)) == 0) {
                found++;
            } else {
                others.add(operand);
            }
        }
        return found == target.operands.size() ? others : null;
    }

    /// With chains of AND and of OR made one node, and their operands sorted.
    QueryTree canonical() {
        return flattened(1).sorted();
    }

    private QueryTree flattened(int level) {
        checkDepth(level);
        List<QueryTree> flat = new ArrayList<>();
        Deque<QueryTree> pending = new ArrayDeque<>(operands);
        while (!pending.isEmpty()) {
            QueryTree next = pending.pop();
            if (isCommutative() && isSameOperator(next)) {
                next.operands.reversed().forEach(pending::push);
            } else {
                flat.add(next.flattened(level + 1));
            }
        }
        return flat.isEmpty() ? this : new QueryTree(head, flat);
    }

    private QueryTree sorted() {
        Cancellation.step();
        if (operands.isEmpty()) {
            return this;
        }
        List<QueryTree> sorted = new ArrayList<>(operands);
        sorted.replaceAll(QueryTree::sorted);
        if (isCommutative()) {
            sorted.sort(null);
        }
        return new QueryTree(head, sorted);
    }

    /// Groups more than two operands as PostgreSQL does, which shows in the text of the result.
    private Node toNode() {
        return switch (head) {
            case Term term -> term;
            case Not _ -> new Not(operands.getFirst().toNode());
            case Binary binary -> {
                Node right = operands.getFirst().toNode();
                right =
                        new Binary(
                                binary.operator(),
                                operands.get(1).toNode(),
                                right,
                                binary.distance());
                for (QueryTree operand : operands.subList(2, operands.size()).reversed()) {
                    right = new Binary(binary.operator(), operand.toNode(), right, 0);
                }
                yield right;
            }
        };
    }

    @Override
    public int compareTo(QueryTree other) {
        int order = TsQueryOrder.compareNodes(head, other.head);
        if (order == 0) {
            order = Integer.compare(other.operands.size(), operands.size());
        }
        for (int i = 0; order == 0 && i < operands.size(); i++) {
            order = operands.get(i).compareTo(other.operands.get(i));
        }
        return order == 0 && head instanceof Binary ours && other.head instanceof Binary theirs
                ? Integer.compare(theirs.distance(), ours.distance())
                : order;
    }

    private boolean isCommutative() {
        return head instanceof Binary binary && binary.operator() != Operator.PHRASE;
    }

    private boolean isSameOperator(QueryTree other) {
        return head instanceof Binary ours
                && other.head instanceof Binary theirs
                && ours.operator() == theirs.operator();
    }

    private static void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw new QuorateException(
                            ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withDetail("ts_rewrite takes queries that are " + DEPTH_MAX + " levels deep.");
        }
    }
}
