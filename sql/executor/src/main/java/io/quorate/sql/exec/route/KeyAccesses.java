package io.quorate.sql.exec.route;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.IndexAccess.Constraint;
import io.quorate.sql.plan.IndexAccess.Span;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the index accesses of a plan whose leading columns are known before it runs: from constants, parameters and settings.
///
/// The expressions that it returns have each parameter as the [Expr.Correlated] of the same number.
final class KeyAccesses {
    /// Further accesses, rows of a VALUES list and operands of an IN list are left out.
    static final int SAMPLES_MAX = 8;

    private final List<Access> accesses = new ArrayList<>();
    private final List<Access> checks = new ArrayList<>();
    private final List<Expr> arguments = new ArrayList<>();

    record Access(TableRows rows, Span span) {
        /// The access with other operands, up to the first column that loses its own. Null if that is the first.
        ///
        /// @param mapping gives null for an operand that is not known
        @Nullable Access mapped(Function<Expr, @Nullable Expr> mapping) {
            List<List<Constraint>> columns = new ArrayList<>();
            for (List<Constraint> column : span.columns()) {
                List<Constraint> known = new ArrayList<>();
                for (Constraint constraint : column) {
                    addMapped(constraint, mapping, known);
                }
                if (known.isEmpty()) {
                    break;
                }
                columns.add(known);
                // Lists in two columns would multiply.
                if (known.stream().noneMatch(Constraint::isSingle)) {
                    break;
                }
            }
            return columns.isEmpty() || span.byRowKey()
                    ? null
                    : new Access(rows, new Span(span.index(), columns, false));
        }

        private static void addMapped(
                Constraint constraint,
                Function<Expr, @Nullable Expr> mapping,
                List<Constraint> known) {
            List<Scalar> operands = new ArrayList<>();
            for (Scalar operand : first(constraint.operands())) {
                Expr expr = mapping.apply(operand.expr());
                if (expr == null) {
                    return;
                }
                operands.add(Scalar.of(expr));
            }
            if (constraint.comparison() != KeyComparison.NOT_NULL) {
                known.add(
                        new Constraint(constraint.comparison(), operands, constraint.conversion()));
            }
        }
    }

    KeyAccesses(PlanNode root) {
        visit(root);
    }

    /// The inserted rows first, and otherwise in the order in which the plan reads.
    List<Access> accesses() {
        return accesses;
    }

    /// The unique values and referenced keys that the first changed row has to lock.
    List<Access> checks() {
        return checks;
    }

    /// The known arguments of the routines that the plan calls.
    List<Expr> arguments() {
        return arguments;
    }

    private void visit(PlanNode node) {
        switch (node) {
            case PlanNode.Insert insert -> addInserted(insert);
            case PlanNode.Update update ->
                    addChecks(update.table(), column -> assignedTo(column, update));
            case PlanNode.IndexScan scan -> {
                add(scan.table(), scan.access());
                scan.access().operands().limit(SAMPLES_MAX).forEach(this::visit);
                visit(scan.filter());
            }
            case PlanNode.TableScan scan -> visit(scan.filter());
            case PlanNode.Filter filter -> visit(filter.condition());
            case PlanNode.FunctionScan scan -> scan.calls().forEach(this::visit);
            case PlanNode.Values values ->
                    first(values.tuples()).forEach(tuple -> tuple.forEach(this::visit));
            default -> {}
        }
        if (node instanceof PlanNode.Gather gather) {
            visit(gather.scan());
        } else {
            PhysicalPlan.partsOf(node).forEach(this::visit);
        }
        switch (node) {
            case PlanNode.LookupJoin join -> add(join.table(), join.access());
            case PlanNode.Project project -> project.expressions().forEach(this::visit);
            case PlanNode.ProjectSet project -> project.expressions().forEach(this::visit);
            default -> {}
        }
    }

    private void visit(@Nullable Scalar scalar) {
        if (scalar != null) {
            addArguments(scalar.expr());
            scalar.subplans().forEach(subplan -> visit(subplan.plan()));
        }
    }

    private void addArguments(Expr expr) {
        boolean isRoutine = expr instanceof Expr.Call call && call.callee().runsStatements();
        for (Expr child : expr.children()) {
            Expr known = isRoutine ? known(child) : null;
            if (known == null) {
                addArguments(child);
            } else {
                arguments.add(known);
            }
        }
    }

    private void add(TableRows rows, IndexAccess access) {
        first(access.spans()).forEach(span -> add(new Access(rows, span), accesses));
    }

    private static void add(Access access, List<Access> found) {
        Access known =
                found.size() < SAMPLES_MAX && !access.rows().table().isReference()
                        ? access.mapped(KeyAccesses::known)
                        : null;
        if (known != null) {
            found.add(known);
        }
    }

    private void addInserted(PlanNode.Insert insert) {
        // The rows of a partitioned table count only if they all go to one partition.
        if (insert.table().stored().size() != 1) {
            return;
        }
        PlanNode.ChangedTable target = insert.table().stored().iterator().next();
        TableDescriptor table = target.rows().table();
        List<List<Expr>> rows = rowsOf(insert.input());
        if (rows.isEmpty() || table.hasInsteadTriggers()) {
            return;
        }
        addChecks(target, column -> valueOf(column, rows.getFirst(), insert));
        if (!table.hasHiddenRowId()) {
            for (List<Expr> row : rows) {
                add(
                        keyOf(
                                target.rows(),
                                table.primary(),
                                table.columnsOf(table.primary()),
                                column -> valueOf(column, row, insert)),
                        accesses);
            }
        }
    }

    private void addChecks(
            PlanNode.ChangedTable target, Function<ColumnDescriptor, @Nullable Expr> values) {
        TableDescriptor table = target.rows().table();
        for (IndexDescriptor index : table.secondary()) {
            if (index.unique()) {
                add(keyOf(target.rows(), index, table.columnsOf(index), values), checks);
            }
        }
        for (TableKeys.Reference reference : target.keys().references()) {
            if (reference.partitions() == null) {
                List<ColumnDescriptor> referring =
                        Arrays.stream(reference.positions())
                                .mapToObj(table.columns()::get)
                                .toList();
                add(keyOf(reference.referenced(), reference.index(), referring, values), checks);
            }
        }
    }

    /// @param sources for each column of the index, the one whose value it gets; included columns may follow
    private static Access keyOf(
            TableRows rows,
            IndexDescriptor index,
            List<ColumnDescriptor> sources,
            Function<ColumnDescriptor, @Nullable Expr> values) {
        List<List<Constraint>> columns = new ArrayList<>();
        for (ColumnDescriptor source : sources.subList(0, index.columnIds().size())) {
            Expr value = values.apply(source);
            SqlType type = rows.typeOf(index, columns.size());
            if (value == null || !KeyConversion.supports(type, value.type())) {
                break;
            }
            columns.add(
                    List.of(
                            new Constraint(
                                    KeyComparison.EQUAL,
                                    List.of(Scalar.of(value)),
                                    new KeyConversion(type, value.type()))));
        }
        return new Access(rows, new Span(index, columns, false));
    }

    private static @Nullable Expr assignedTo(ColumnDescriptor column, PlanNode.Update update) {
        int position = update.table().rows().table().positionOf(column.id());
        for (int i = 0; i < update.positions().length; i++) {
            if (update.positions()[i] == position) {
                return update.values().get(i).expr();
            }
        }
        return null;
    }

    /// Whether an INSERT draws the first column of its keys from a sequence, or numbers its rows itself.
    static boolean appends(PlanNode.Insert insert) {
        TableDescriptor table = insert.table().rows().table();
        if (insert.table().members() != null
                || table.hasInsteadTriggers()
                || table.primary().hashBuckets() > 0) {
            return false;
        }
        if (table.hasHiddenRowId()) {
            return true;
        }
        List<List<Expr>> rows = rowsOf(insert.input());
        Expr first =
                rows.isEmpty()
                        ? null
                        : valueOf(
                                table.columnsOf(table.primary()).getFirst(),
                                rows.getFirst(),
                                insert);
        return first != null
                && Exprs.any(
                        first,
                        each ->
                                each instanceof Expr.Call call
                                        && call.callee().name().equals("nextval"));
    }

    private static @Nullable Expr valueOf(
            ColumnDescriptor column, List<Expr> row, PlanNode.Insert insert) {
        TableDescriptor table = insert.table().rows().table();
        ColumnDescriptor found = table.column(column.name());
        int position = found == null ? row.size() : table.positionOf(found.id());
        return position < row.size() ? row.get(position) : null;
    }

    /// The expressions of the first rows of an INSERT's input. Those that depend on a table keep their column references.
    private static List<List<Expr>> rowsOf(PlanNode input) {
        return switch (input) {
            case PlanNode.Values values ->
                    first(values.tuples()).stream().map(KeyAccesses::exprsOf).toList();
            case PlanNode.Limit limit -> rowsOf(limit.input());
            case PlanNode.Project project -> {
                List<Expr> own = exprsOf(project.expressions());
                List<List<Expr>> below = rowsOf(project.input());
                yield below.isEmpty()
                        ? List.of(own)
                        : below.stream()
                                .map(row ->
                                        own.stream()
                                                .map(each -> Exprs.replaceColumns(each, row))
                                                .toList())
                                .toList();
            }
            default -> List.of();
        };
    }

    private static List<Expr> exprsOf(List<Scalar> scalars) {
        return scalars.stream().map(Scalar::expr).toList();
    }

    /// Null unless it can be evaluated before the statement, and without any effect.
    private static @Nullable Expr known(Expr expr) {
        return switch (expr) {
            case Expr.Constant _ -> expr;
            case Expr.Parameter parameter ->
                    new Expr.Correlated(parameter.index(), parameter.type());
            case Expr.DomainValue domain -> known(domain.operand());
            case Expr.Call call when !isPure(call) -> null;
            case Expr.NullIf nullIf when nullIf.equality().operator() == null -> null;
            case Expr.Call _, Expr.Cast _, Expr.Coalesce _, Expr.NullIf _, Expr.ArrayOf _ ->
                    withChildren(expr, KeyAccesses::known);
            default -> null;
        };
    }

    private static boolean isPure(Expr.Call call) {
        return !call.callee().isUserDefined()
                && !call.callee().returnsSet()
                && (call.callee().volatility() == Volatility.IMMUTABLE
                        || call.callee().name().equals("current_setting"));
    }

    /// Null if the mapping gives null for a child.
    static @Nullable Expr withChildren(Expr expr, Function<Expr, @Nullable Expr> mapping) {
        List<Expr> children = new ArrayList<>();
        for (Expr child : expr.children()) {
            Expr mapped = mapping.apply(child);
            if (mapped == null) {
                return null;
            }
            children.add(mapped);
        }
        return expr.withChildren(children);
    }

    private static <T> List<T> first(List<T> all) {
        return all.subList(0, Math.min(all.size(), SAMPLES_MAX));
    }
}
