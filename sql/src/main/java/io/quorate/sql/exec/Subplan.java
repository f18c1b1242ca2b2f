package io.quorate.sql.exec;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.spill.Account;
import io.quorate.sql.spill.HeapSize;
import io.quorate.sql.spill.HeldRows;
import io.quorate.sql.type.Datums;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A subquery in an expression. What it gives for the same arguments is computed once: for the whole
/// statement where it needs none, and else for as many different arguments as [#MEMO_MAX]; or for all of them
/// together, see [GroupedResults].
final class Subplan implements Evaluator {
    private static final int MEMO_MAX = 10_000;

    private final Subquery subquery;
    private final PlanNode plan;
    private final @Nullable GroupedPlan grouped;
    private final Evaluator[] left;
    private final Evaluator[] arguments;
    private final SqlType[] argumentTypes;
    private final boolean isVolatile;
    private final boolean readsOuterTables;
    private final SqlType @Nullable [] hashTypes;

    Subplan(
            Subquery subquery,
            PlanNode plan,
            @Nullable GroupedPlan grouped,
            Evaluator[] left,
            Evaluator[] arguments) {
        this.subquery = subquery;
        this.plan = plan;
        this.grouped = grouped;
        this.left = left;
        this.arguments = arguments;
        this.argumentTypes = subquery.arguments().stream().map(Expr::type).toArray(SqlType[]::new);
        this.isVolatile = Rels.isVolatile(subquery.query());
        this.readsOuterTables = readsOuterTables(subquery.query());
        this.hashTypes = hashTypes(subquery);
    }

    PlanNode plan() {
        return plan;
    }

    @Nullable GroupedPlan grouped() {
        return grouped;
    }

    Subquery subquery() {
        return subquery;
    }

    /// Whether it runs once for the statement.
    boolean isIndependent() {
        return arguments.length == 0 && !isVolatile;
    }

    @Override
    public @Nullable Object evaluate(Frame frame, @Nullable Object[] row) {
        @Nullable Object[] values = Evaluator.all(arguments, frame, row);
        return switch (subquery.kind()) {
            case SCALAR -> memo(frame, values, this::scalar);
            case EXISTS -> memo(frame, values, this::exists);
            case ARRAY -> memo(frame, values, this::array);
            case ANY, ALL -> quantified(frame, row, values);
        };
    }

    private interface Computation {
        @Nullable Object compute(Frame frame);
    }

    /// The results of this subquery in a frame, by arguments.
    private static final class Memo {
        private final Map<GroupKey, @Nullable Object> results = new HashMap<>();
        private final Account account;
        private long runs;
        private @Nullable GroupedResults all;

        Memo(Account account) {
            this.account = account;
        }

        void keep(GroupKey key, @Nullable Object result) {
            long bytes = key.heapBytes() + HeapSize.MAP_ENTRY + HeapSize.of(result);
            if (key.values().length == 0) {
                account.take(bytes);
            } else if (results.size() == MEMO_MAX
                    || result instanceof Answers answers && answers.rows.isOnDisk()
                    || !account.tryTake(bytes)) {
                return;
            }
            results.put(key, result);
            if (result instanceof Answers answers) {
                answers.isKept = true;
            }
        }
    }

    private @Nullable Object memo(Frame frame, @Nullable Object[] values, Computation computation) {
        if (isVolatile) {
            return computation.compute(frame.invoke(values));
        }
        Frame home = readsOuterTables ? frame : frame.statement();
        Memo memo = home.kept(this, () -> new Memo(home.run().workspace().fixed()));
        GroupKey key = new GroupKey(argumentTypes, values);
        if (memo.results.containsKey(key)) {
            return memo.results.get(key);
        }
        GroupedPlan together = grouped;
        if (together != null && memo.runs++ == together.worthwhileRuns()) {
            memo.all = GroupedResults.tryCompute(together, home);
        }
        GroupedResults all = memo.all;
        if (all != null) {
            return all.valueIn(frame.invoke(values));
        }
        Object result = computation.compute(frame.invoke(values));
        memo.keep(key, result);
        return result;
    }

    private @Nullable Object scalar(Frame frame) {
        Operator operator = Operators.create(plan, frame);
        try {
            operator.open();
            @Nullable Object[] first = operator.next();
            if (first == null) {
                return null;
            }
            if (operator.next() != null) {
                throw new QuorateException(
                        ErrorCode.CARDINALITY_VIOLATION,
                        "more than one row returned by a subquery used as an expression");
            }
            return first[0];
        } finally {
            operator.close();
        }
    }

    private Object exists(Frame frame) {
        Operator operator = Operators.create(plan, frame);
        try {
            operator.open();
            return operator.next() != null;
        } finally {
            operator.close();
        }
    }

    private Object array(Frame frame) {
        List<@Nullable Object> elements = new ArrayList<>();
        try (Account account = frame.run().workspace().fixed();
                HeldRows rows = frame.run().hold(Operators.create(plan, frame))) {
            for (@Nullable Object[] row : rows) {
                account.take(HeapSize.of(row[0]) + HeapSize.REFERENCE);
                elements.add(row[0]);
            }
        }
        SqlType element = subquery.query().types().getFirst();
        return SqlArray.of(element.withTypmod(-1), elements.toArray());
    }

    /// The rows of a quantified subquery, looked up where its comparison allows.
    private static final class Answers {
        private final HeldRows rows;
        private final Account account;
        private final Set<GroupKey> keys = new HashSet<>();
        private boolean hasNull;

        /// Whether they are asked again.
        private boolean isKept;

        /// @param account for the keys
        Answers(HeldRows rows, SqlType @Nullable [] types, Account account) {
            this.rows = rows;
            this.account = account;
            if (types == null) {
                return;
            }
            for (@Nullable Object[] row : rows) {
                if (GroupKey.hasNull(row)) {
                    hasNull = true;
                } else {
                    GroupKey key = new GroupKey(types, row);
                    if (keys.add(key)) {
                        account.take(key.heapBytes() + HeapSize.MAP_ENTRY);
                    }
                }
            }
        }

        void close() {
            rows.close();
            account.close();
        }
    }

    private @Nullable Object quantified(
            Frame frame, @Nullable Object[] row, @Nullable Object[] values) {
        @Nullable Object[] operands = Evaluator.all(left, frame, row);
        Object answers = memo(frame, values, this::answers);
        if (!(answers instanceof Answers found)) {
            return null;
        }
        try {
            return compareAll(frame, operands, found);
        } finally {
            if (!found.isKept) {
                found.close();
            }
        }
    }

    private @Nullable Object compareAll(Frame frame, @Nullable Object[] operands, Answers found) {
        boolean all = subquery.kind() == Expr.SubqueryKind.ALL;
        if (hashTypes != null && !GroupKey.hasNull(operands)) {
            if (found.keys.contains(new GroupKey(hashTypes, operands))) {
                return true;
            }
            if (!found.hasNull) {
                return false;
            }
        }
        boolean unknown = false;
        for (@Nullable Object[] candidate : found.rows) {
            Cancellation.step();
            Object outcome = compare(frame, operands, candidate);
            if (outcome == null) {
                unknown = true;
            } else if ((Boolean) outcome != all) {
                return !all;
            }
        }
        return unknown ? null : all;
    }

    private Object answers(Frame frame) {
        HeldRows rows = frame.run().hold(Operators.create(plan, frame));
        return new Answers(rows, hashTypes, frame.run().workspace().fixed());
    }

    /// One operand row against one row of the subquery: all columns for `=`, any for `<>`.
    private @Nullable Object compare(
            Frame frame, @Nullable Object[] operands, @Nullable Object[] candidate) {
        List<Callee> comparisons = subquery.comparisons();
        boolean any = comparisons.size() > 1 && comparisons.getFirst().isOperator("<>");
        boolean unknown = false;
        for (int i = 0; i < comparisons.size(); i++) {
            Object outcome =
                    comparisons
                            .get(i)
                            .implementation()
                            .call(frame.context().call(), new Object[] {operands[i], candidate[i]});
            if (outcome == null) {
                unknown = true;
            } else if ((Boolean) outcome == any) {
                return any;
            }
        }
        return unknown ? null : !any;
    }

    /// The types to hash by where it is `= ANY`; null where it must be compared row by row.
    private static SqlType @Nullable [] hashTypes(Subquery subquery) {
        if (subquery.kind() != Expr.SubqueryKind.ANY) {
            return null;
        }
        List<SqlType> types = new ArrayList<>();
        for (Callee comparison : subquery.comparisons()) {
            SqlType type =
                    Datums.commonHashType(
                            comparison.argumentTypes().get(0), comparison.argumentTypes().get(1));
            if (type == null || !comparison.isOperator("=")) {
                return null;
            }
            types.add(type);
        }
        return GroupKey.types(types);
    }

    /// Whether it reads common tables that are defined around it.
    private static boolean readsOuterTables(Rel query) {
        Set<Integer> defined = new HashSet<>();
        Map<Integer, Boolean> read = new LinkedHashMap<>();
        Rels.walk(
                query,
                rel -> {
                    switch (rel) {
                        case Rel.CommonScan scan -> read.put(scan.id(), true);
                        case Rel.With with ->
                                with.tables().forEach(table -> defined.add(table.id()));
                        case Rel.Recursive recursive -> defined.add(recursive.id());
                        default -> {}
                    }
                });
        return !defined.containsAll(read.keySet());
    }
}
