package io.quorate.sql.exec.expression;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.exec.runtime.CommonTable;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.GroupedRuns;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Subplan;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A subquery in an expression, run when its value is first needed.
///
/// Without arguments it runs once, volatile or not, and again only if a common table that it reads is
/// recomputed. A volatile one runs for each row if it refers to the row, and once per invocation of the
/// enclosing query if it refers only to queries further out. Others go through a [SubqueryCache],
/// which lasts until the session changes.
final class SubqueryEvaluator implements Evaluator {
    /// The optimizer may change the kind of one copy, and with it the form of the result.
    private record InitPlanKey(int id, Expr.SubqueryKind kind) {}

    /// A result, and the row for which it was computed.
    private static final class RowResult {
        private @Nullable Object @Nullable [] row;
        private @Nullable Object value;
    }

    /// Identifies the copies of a subquery by the plan that they share, without hashing it.
    private record PlanKey(PlanNode plan) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof PlanKey that && plan == that.plan;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(plan);
        }
    }

    private final Subquery subquery;
    private final PlanNode plan;
    private final @Nullable LateGroupedPlan grouped;
    private final Evaluator[] left;
    private final Evaluator[] arguments;
    private final Object cacheKey;
    private final boolean readsRow;
    private final boolean isVolatile;

    /// Whether the arguments of later rows may be computed ahead.
    private final boolean isPredictable;

    private final List<CommonTable.Key> outerTables;
    private final SqlType @Nullable [] hashTypes;

    SubqueryEvaluator(Subplan subplan, Evaluator[] left, Evaluator[] arguments) {
        this.subquery = subplan.subquery();
        this.plan = subplan.plan();
        this.grouped = subplan.grouped();
        this.left = left;
        this.arguments = arguments;
        this.cacheKey =
                subquery.initPlan() != 0
                        ? new InitPlanKey(subquery.initPlan(), subquery.kind())
                        : subplan.isIndependent() ? new PlanKey(plan) : this;
        this.readsRow = !subquery.arguments().stream().allMatch(Expr.Correlated.class::isInstance);
        this.isVolatile = Rels.isVolatile(subquery.query());
        this.isPredictable =
                readsRow && subquery.arguments().stream().allMatch(BatchingRules::isRepeatable);
        this.outerTables =
                Rels.outerTables(subquery.query()).stream().map(CommonTable.Key::new).toList();
        this.hashTypes = hashTypes(subquery);
    }

    @Override
    public @Nullable Object evaluate(Frame frame, @Nullable Object[] row) {
        @Nullable Object[] values = Evaluator.all(arguments, frame, row);
        return switch (subquery.kind()) {
            case SCALAR -> value(frame, row, values, this::scalar);
            case EXISTS -> value(frame, row, values, this::exists);
            case ARRAY -> value(frame, row, values, this::array);
            case ANY, ALL -> quantified(frame, row, values);
        };
    }

    private interface Computation {
        @Nullable Object compute(Frame frame);
    }

    /// Keeps a value that does not depend on the row for the whole invocation of the enclosing
    /// query, as an InitPlan of PostgreSQL does, even if the session changes meanwhile.
    private @Nullable Object value(
            Frame frame,
            @Nullable Object[] row,
            @Nullable Object[] values,
            Computation computation) {
        if (readsRow || isVolatile || values.length == 0) {
            return memo(frame, row, values, computation);
        }
        RowResult first = frame.kept(arguments, RowResult::new);
        if (first.row == null) {
            first.value = memo(frame, row, values, computation);
            first.row = row;
        }
        return first.value;
    }

    private @Nullable Object memo(
            Frame frame,
            @Nullable Object[] row,
            @Nullable Object[] values,
            Computation computation) {
        if (isVolatile && readsRow) {
            if (subquery.initPlan() == 0) {
                return run(frame, row, values, computation);
            }
            RowResult last = frame.kept(cacheKey, RowResult::new);
            if (last.row != row) {
                last.value = run(frame, row, values, computation);
                last.row = row;
            }
            return last.value;
        }
        Frame home = isVolatile && values.length > 0 ? frame : frame.innermostWith(outerTables);
        Workspace workspace = home.run().workspace();
        SubqueryCache cache =
                isVolatile || values.length == 0
                        ? home.kept(cacheKey, () -> new SubqueryCache(workspace, false))
                        : home.keptWhileValid(
                                cacheKey, null, () -> new SubqueryCache(workspace, true));
        List<@Nullable Object> key = SubqueryCache.keyOf(isVolatile ? NO_ROW : values);
        if (key != null && cache.contains(key)) {
            return cache.get(key);
        }
        Object result = run(frame, row, values, computation);
        if (key == null) {
            return result;
        }
        if (result instanceof Answers answers) {
            answers.offerTo(cache, key);
        } else {
            cache.tryPut(key, result, HeapSize.of(result));
        }
        return result;
    }

    private @Nullable Object run(
            Frame frame,
            @Nullable Object[] row,
            @Nullable Object[] values,
            Computation computation) {
        Frame invocation =
                frame.invoke(values, isPredictable ? frame.seriesFrom(row, arguments) : null);
        try {
            return computation.compute(invocation);
        } finally {
            invocation.close();
        }
    }

    private Operator operator(Frame invocation) {
        return GroupedRuns.operator(plan, grouped, invocation);
    }

    private @Nullable Object scalar(Frame frame) {
        Operator operator = operator(frame);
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
        Operator operator = operator(frame);
        try {
            operator.expect(1);
            operator.open();
            return operator.next() != null;
        } finally {
            operator.close();
        }
    }

    private Object array(Frame frame) {
        List<@Nullable Object> elements = new ArrayList<>();
        try (Account account = frame.run().workspace().fixed();
                HeldRows rows = frame.run().hold(operator(frame))) {
            for (@Nullable Object[] row : rows) {
                account.take(HeapSize.of(row[0]) + HeapSize.REFERENCE);
                elements.add(row[0]);
            }
        }
        SqlType element = subquery.query().types().getFirst();
        if (!element.sameTypeAs(subquery.type())) {
            return SqlArray.of(element.withTypmod(-1), elements.toArray());
        }
        for (Object each : elements) {
            if (each == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
            }
            if (((SqlArray) each).dimensions() == 0) {
                throw new QuorateException(
                        ErrorCode.ARRAY_SUBSCRIPT_ERROR, "cannot accumulate empty arrays");
            }
            if (elements.getFirst() instanceof SqlArray first
                    && !first.sameShape((SqlArray) each)) {
                throw new QuorateException(
                        ErrorCode.ARRAY_SUBSCRIPT_ERROR,
                        "cannot accumulate arrays of different dimensionality");
            }
        }
        return Composites.ofArrays(
                Check.present(element.element(), "the rows are arrays"), elements.toArray());
    }

    /// The rows of a quantified subquery, looked up where its comparison allows.
    private static final class Answers implements Frame.Resource {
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

        /// If there are arguments, the cache counts the rows and takes over the charge for the keys.
        void offerTo(SubqueryCache cache, List<@Nullable Object> arguments) {
            if (arguments.isEmpty()) {
                isKept = cache.tryPut(arguments, this, 0);
            } else if (!rows.isOnDisk()) {
                long bytes = account.heldBytes();
                for (@Nullable Object[] row : rows) {
                    bytes += HeapSize.of(row);
                }
                isKept = cache.tryPut(arguments, this, bytes);
                if (isKept) {
                    account.close();
                }
            }
        }

        @Override
        public void close() {
            rows.close();
            account.close();
        }
    }

    private @Nullable Object quantified(
            Frame frame, @Nullable Object[] row, @Nullable Object[] values) {
        @Nullable Object[] operands = Evaluator.all(left, frame, row);
        Object answers = memo(frame, row, values, this::answers);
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
        HeldRows rows = frame.run().hold(operator(frame));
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
}
