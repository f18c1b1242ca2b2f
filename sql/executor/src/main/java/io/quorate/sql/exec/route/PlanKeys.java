package io.quorate.sql.exec.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.route.KeyAccesses.Access;
import io.quorate.sql.exec.runtime.Batching;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.ValueLoads;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.plan.IndexAccess.Constraint;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Predicts the key ranges that a run of a plan will use. No result depends on the prediction. Reference tables are left out, since
/// every node has their rows. Immutable.
public final class PlanKeys {
    /// A longer value of a routine's variable is not kept.
    private static final int KEPT_BYTES_MAX = 256;

    /// Follows the keys of an index whose first column is a number.
    private static final ByteSlice LAST =
            ByteSlice.wrap(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1});

    private final List<Access> accesses;

    /// Those of which it names no key.
    private final List<KeyRange> tables;

    private final List<Access> checks;
    private final List<Expr> arguments;
    private final Evaluators evaluators;

    /// A statement that a routine ran.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Run(PlanKeys keys, @Nullable Object[] parameters) {}

    private PlanKeys(
            List<Access> accesses,
            List<KeyRange> tables,
            List<Access> checks,
            List<Expr> arguments) {
        this.accesses = accesses;
        this.tables = tables;
        this.checks = checks;
        this.arguments = arguments;
        IdentityHashMap<Scalar, Evaluator> compiled = new IdentityHashMap<>(4);
        for (Access access : Stream.concat(accesses.stream(), checks.stream()).toList()) {
            for (List<Constraint> column : access.span().columns()) {
                for (Constraint constraint : column) {
                    constraint
                            .operands()
                            .forEach(each ->
                                    compiled.put(each, ExpressionCompiler.evaluatorOf(each)));
                }
            }
        }
        evaluators =
                new Evaluators(
                        compiled,
                        new IdentityHashMap<>(0),
                        new Batching(),
                        new ValueLoads(),
                        false,
                        false,
                        false,
                        Set.of());
    }

    public static PlanKeys of(PhysicalPlan plan) {
        KeyAccesses found = new KeyAccesses(plan.root());
        Set<KeyRange> tables = new LinkedHashSet<>();
        if (found.accesses().isEmpty()) {
            addInserted(plan.root(), tables);
        }
        for (TableDescriptor table : plan.access().scanned()) {
            if (!table.isReference()
                    && found.accesses().stream()
                            .noneMatch(access -> access.rows().table().oid() == table.oid())) {
                tables.addAll(Keys.ofTable(table));
            }
        }
        return new PlanKeys(
                found.accesses(), List.copyOf(tables), found.checks(), found.arguments());
    }

    private static void addInserted(PlanNode node, Set<KeyRange> tables) {
        if (node instanceof PlanNode.With) {
            PhysicalPlan.partsOf(node).forEach(part -> addInserted(part, tables));
        } else if (node instanceof PlanNode.Insert insert) {
            for (TableDescriptor table : insert.table().keys().tables()) {
                if (table.isReference()) {
                    continue;
                }
                KeyRange rows = Keys.ofIndex(table, table.primary());
                tables.add(
                        KeyAccesses.appends(insert)
                                ? new KeyRange(rows.start().concat(LAST), rows.end())
                                : rows);
            }
        }
    }

    /// Whether it uses no table, unless through a routine.
    public boolean isEmpty() {
        return accesses.isEmpty() && tables.isEmpty();
    }

    /// Whether [#ranges] come from keys that the statement names. Otherwise they are its whole tables.
    public boolean namesKeys() {
        return !accesses.isEmpty();
    }

    /// A sample of the ranges. Empty if no key can match, or an operand fails.
    ///
    /// @param call has the session's format and settings
    public List<KeyRange> ranges(@Nullable Object[] parameters, CallContext call) {
        return accesses.isEmpty() ? tables : rangesOf(accesses, parameters, call);
    }

    /// What it reads or locks besides its [#ranges]: unique values, referenced keys and other tables.
    public List<KeyRange> otherRanges(@Nullable Object[] parameters, CallContext call) {
        if (checks.isEmpty()) {
            return accesses.isEmpty() ? List.of() : tables;
        }
        List<KeyRange> others = new ArrayList<>(rangesOf(checks, parameters, call));
        if (!accesses.isEmpty()) {
            others.addAll(tables);
        }
        return others;
    }

    private List<KeyRange> rangesOf(
            List<Access> wanted, @Nullable Object[] parameters, CallContext call) {
        Frame frame = Frame.ofArguments(call, evaluators, parameters);
        List<KeyRange> ranges = new ArrayList<>(wanted.size());
        try {
            for (Access access : wanted) {
                List<KeyRange> all = KeyRanges.of(access.rows(), access.span(), frame);
                int step = Math.max(1, all.size() / KeyAccesses.SAMPLES_MAX);
                for (int i = 0; i < all.size(); i += step) {
                    ranges.add(all.get(i));
                }
            }
        } catch (QuorateException leftToTheRun) {
            Cancellation.check();
            return List.of();
        }
        return ranges;
    }

    /// The keys of the statements that this plan's routines ran, as a prediction for its next run. A variable is taken to come from
    /// the first argument that had its value, or else to keep its value.
    ///
    /// @param parameters of this plan in that run
    public PlanKeys withRoutines(List<Run> runs, @Nullable Object[] parameters, CallContext call) {
        Frame frame = Frame.ofArguments(call, evaluators, parameters);
        List<Access> named = new ArrayList<>();
        Set<KeyRange> whole = new LinkedHashSet<>();
        for (Run run : runs) {
            whole.addAll(run.keys().tables);
            for (Access access : run.keys().accesses) {
                Access mapped =
                        access.mapped(operand -> overArguments(operand, run.parameters(), frame));
                if (mapped != null && named.size() < KeyAccesses.SAMPLES_MAX) {
                    named.add(mapped);
                }
            }
        }
        return new PlanKeys(named, List.copyOf(whole), List.of(), List.of());
    }

    private @Nullable Expr overArguments(Expr operand, @Nullable Object[] variables, Frame frame) {
        if (!(operand instanceof Expr.Correlated variable)) {
            return KeyAccesses.withChildren(
                    operand, child -> overArguments(child, variables, frame));
        }
        Object value = variables[variable.index()];
        for (Expr argument : arguments) {
            if (value != null && value.equals(valueOf(argument, frame))) {
                return argument;
            }
        }
        return ValueSize.estimate(value) > KEPT_BYTES_MAX
                ? null
                : new Expr.Constant(value, variable.type());
    }

    private static @Nullable Object valueOf(Expr argument, Frame frame) {
        try {
            return ExpressionCompiler.evaluatorOf(argument).evaluate(frame, Evaluator.NO_ROW);
        } catch (QuorateException neverPassed) {
            Cancellation.check();
            return null;
        }
    }
}
