package io.quorate.sql.plan.explain;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.plan.DistanceBound;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.Subplan;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.ObjectNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Puts plans into the words of PostgreSQL's EXPLAIN.
final class Explainer {
    private final boolean verbose;
    private final ExprText.Constants constants;
    private final @Nullable Meter meter;
    private final Set<PlanNode> shownSubplans = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Expr.Subquery, String> subqueryNames = new LinkedHashMap<>();
    // Of the step that is being described.
    private List<PlanStep.Detail> lines = new ArrayList<>();

    private Explainer(boolean verbose, ExprText.Constants constants, @Nullable Meter meter) {
        this.meter = meter;
        this.constants = constants;
        this.verbose = verbose;
    }

    /// @param verbose whether the columns of each step are told
    /// @param meter of the run that was measured, if one was
    static PlanStep explain(
            PlanNode root, boolean verbose, @Nullable Meter meter, ObjectNames names) {
        return new Explainer(verbose, new ExprText.Constants(false, names), meter).step(root, "");
    }

    static PlanStep withoutConstants(PlanNode root) {
        return new Explainer(false, ExprText.Constants.HIDDEN, null).step(root, "");
    }

    private PlanStep step(PlanNode node, String label) {
        if (node instanceof PlanNode.Project project && !showsProject(project)) {
            return step(project.input(), label).projected(project.expressions());
        }
        lines = new ArrayList<>();
        if (verbose) {
            list("Output", names(node));
        }
        List<Subplan> subplans = details(node);
        List<PlanStep.Detail> details = lines;
        List<PlanStep> steps = new ArrayList<>();
        for (PlanNode input : node.inputs()) {
            steps.add(step(input, ""));
        }
        if (node instanceof PlanNode.LateralJoin join) {
            addGrouped(join.grouped(), "Lateral", steps);
        }
        if (node instanceof PlanNode.With with) {
            with.tables().forEach(table -> steps.add(step(table.plan(), "CTE " + table.name())));
        }
        for (Subplan subplan : subplans) {
            if (!shownSubplans.add(subplan.plan())) {
                continue;
            }
            String name = nameOf(subplan.subquery(), subplan.isIndependent());
            steps.add(step(subplan.plan(), name));
            addGrouped(subplan.grouped(), name, steps);
        }
        return new PlanStep(label, node, details, steps, Estimate.of(node, steps));
    }

    /// Adds the plan for all rows of a subquery, if the measured run has switched to it.
    private void addGrouped(@Nullable LateGroupedPlan late, String name, List<PlanStep> steps) {
        GroupedPlan grouped = meter == null || late == null ? null : meter.groupedPlanOf(late);
        if (grouped != null) {
            steps.add(step(grouped.plan(), name + PlanStep.FOR_ALL_ROWS));
        }
    }

    /// A projection that only passes columns on is left out, as PostgreSQL has none.
    private static boolean showsProject(PlanNode.Project project) {
        return project.expressions().stream().anyMatch(each -> !each.subplans().isEmpty());
    }

    private String nameOf(Expr.Subquery subquery, boolean independent) {
        return subqueryNames.computeIfAbsent(
                subquery,
                key -> (independent ? "InitPlan " : "SubPlan ") + (subqueryNames.size() + 1));
    }

    /// Notes what there is to say of a node; answers the subplans of its expressions.
    private List<Subplan> details(PlanNode node) {
        List<Subplan> subplans = new ArrayList<>();
        switch (node) {
            case PlanNode.TableScan scan -> {
                filter(scan.filter(), names(scan.table(), scan.alias()), subplans);
                guard(scan.guard(), List.of());
            }
            case PlanNode.Materialize shared -> guard(shared.guard(), List.of());
            case PlanNode.IndexScan scan -> {
                List<String> names = names(scan);
                line("Index Cond", conditions(scan.access(), names, subplans));
                buckets(scan.access());
                distance(scan.access().nearest(), names);
                filter(scan.filter(), names, subplans);
                guard(scan.access().guard(), List.of());
            }
            case PlanNode.ViewScan scan -> {
                if (scan.search() != null) {
                    line("Search Key", names(scan).get(scan.search().key().column()));
                }
                filter(scan.filter(), names(scan), subplans);
            }
            case PlanNode.Project project ->
                    project.expressions().forEach(each -> register(each, subplans));
            case PlanNode.Filter filter ->
                    filter(filter.condition(), names(filter.input()), subplans);
            case PlanNode.HashJoin join -> {
                line("Hash Cond", equalities(join, join.leftKeys(), join.rightKeys()));
                text(join.residual(), "Join Filter", pairNames(join), subplans);
            }
            case PlanNode.MergeJoin merge -> {
                PlanNode.HashJoin join = merge.join();
                line("Merge Cond", equalities(join, join.leftKeys(), join.rightKeys()));
                text(join.residual(), "Join Filter", pairNames(join), subplans);
            }
            case PlanNode.OrderedJoin ordered -> {
                subplans.addAll(details(ordered.join()));
                list("Presorted Key", sortKeys(ordered.order(), names(ordered)));
            }
            case PlanNode.NestedLoop join ->
                    text(join.condition(), "Join Filter", pairNames(join), subplans);
            case PlanNode.LookupJoin join -> {
                List<String> inner = keyed(names(join.table(), join.alias()), join.withKey());
                List<String> both = new ArrayList<>(names(join.input()));
                both.addAll(inner);
                line("Index Cond", conditions(join.access(), both, subplans));
                buckets(join.access());
                filter(join.filter(), inner, subplans);
                text(join.residual(), "Join Filter", both, subplans);
                guard(join.access().guard(), both);
            }
            case PlanNode.BatchedJoin join -> {
                if (join.numbersRows()) {
                    list("Batch Key", texts(join.leftKeys(), names(join.left())));
                } else {
                    line("Batch Cond", equalities(join, join.leftKeys(), join.rightKeys()));
                }
                text(join.residual(), "Join Filter", pairNames(join), subplans);
            }
            case PlanNode.LateralJoin join ->
                    text(join.condition(), "Join Filter", pairNames(join), subplans);
            case PlanNode.Aggregate aggregate -> {
                groups(aggregate);
                aggregate.groups().forEach(each -> register(each, subplans));
                aggregate
                        .calls()
                        .forEach(call -> register(call.arguments(), call.filter(), subplans));
            }
            case PlanNode.StreamAggregate stream -> subplans.addAll(details(stream.aggregate()));
            case PlanNode.PartialAggregate partial -> groups(partial.aggregate());
            case PlanNode.FinalAggregate whole -> groups(whole.aggregate());
            case PlanNode.Window window -> {
                List<String> names = names(window.input());
                window.calls().forEach(call -> register(call.arguments(), call.filter(), subplans));
                list("Partition Key", texts(window.partition(), names));
                list(
                        window.presorted() ? "Presorted Key" : "Sort Key",
                        directedKeys(window.orderKeys(), window.order(), names));
                PlanNode.RunCondition run = window.runCondition();
                if (run != null) {
                    line(
                            "Run Condition",
                            "(%s <= %s)"
                                    .formatted(
                                            names(window).get(window.inputWidth() + run.call()),
                                            ExprText.of(run.bound().expr(), names, constants)));
                }
            }
            case PlanNode.IncrementalSort sort -> {
                List<String> keys = sortKeys(sort.keys(), names(sort.input()));
                list("Sort Key", keys);
                list("Presorted Key", keys.subList(0, sort.presorted()));
            }
            case PlanNode.PageSort sort ->
                    list("Sort Key", directedKeys(sort.keys(), sort.order(), names(sort.input())));
            case PlanNode.MergeAppend append ->
                    list("Sort Key", sortKeys(append.keys(), names(append)));
            case PlanNode.Sort sort -> list("Sort Key", sortKeys(sort.keys(), names(sort.input())));
            case PlanNode.TopRows top -> list("Sort Key", sortKeys(top.keys(), names(top.input())));
            case PlanNode.Insert insert when insert.conflict() != null ->
                    conflict(insert.table(), insert.conflict(), subplans);
            default -> {}
        }
        return subplans;
    }

    /// Its subqueries are shown with the conditions that they come from.
    private void guard(@Nullable PartitionGuard guard, List<String> names) {
        if (guard != null) {
            list(
                    "Pruned By",
                    guard.operands().stream()
                            .map(operand ->
                                    ExprText.of(
                                            operand.expr(),
                                            names,
                                            subquery ->
                                                    subqueryNames.getOrDefault(subquery, "SubPlan"),
                                            constants))
                            .distinct()
                            .toList());
        }
    }

    private void groups(PlanNode.Aggregate aggregate) {
        List<String> keys = texts(aggregate.groups(), names(aggregate.input()));
        if (aggregate.sets().sets().size() == 1) {
            list("Group Key", keys);
        } else {
            groupingSets(aggregate.sets(), keys);
        }
    }

    private void groupingSets(GroupingSets sets, List<String> keys) {
        for (List<Integer> set : sets.sets()) {
            if (!set.isEmpty()) {
                list("Hash Key", set.stream().map(keys::get).toList());
            }
        }
        if (sets.sets().contains(List.of())) {
            line("Group Key", "()");
        }
    }

    private void conflict(
            PlanNode.ChangedTable table, PlanNode.OnConflict conflict, List<Subplan> subplans) {
        line("Conflict Resolution", conflict.updates() ? "UPDATE" : "NOTHING");
        if (conflict.inferred()) {
            List<String> indexes = new ArrayList<>();
            conflict.arbiters().forEach(index -> indexes.add(index.name()));
            list("Conflict Arbiter Indexes", indexes);
        }
        TableRows rows = table.rows();
        List<String> names = new ArrayList<>(names(rows, rows.table().name()));
        names.addAll(names(rows, "excluded"));
        conflict.values().forEach(value -> register(value, subplans));
        text(conflict.filter(), "Conflict Filter", names, subplans);
    }

    /// The equalities of a join's keys.
    private String equalities(PlanNode join, List<Scalar> leftKeys, List<Scalar> rightKeys) {
        List<String> left = names(join.inputs().getFirst());
        List<String> right = names(join.inputs().getLast());
        List<String> conditions = new ArrayList<>();
        for (int i = 0; i < leftKeys.size(); i++) {
            conditions.add(
                    "("
                            + ExprText.of(leftKeys.get(i).expr(), left, constants)
                            + " = "
                            + ExprText.of(rightKeys.get(i).expr(), right, constants)
                            + ")");
        }
        String all = String.join(" AND ", conditions);
        return conditions.size() > 1 ? "(" + all + ")" : all;
    }

    private void filter(@Nullable Scalar condition, List<String> names, List<Subplan> subplans) {
        text(condition, "Filter", names, subplans);
    }

    private void text(
            @Nullable Scalar condition, String title, List<String> names, List<Subplan> subplans) {
        if (condition != null) {
            register(condition, subplans);
            line(
                    title,
                    ExprText.of(
                            condition.expr(),
                            names,
                            subquery -> subqueryNames.getOrDefault(subquery, "SubPlan"),
                            constants));
        }
    }

    private void register(List<Scalar> arguments, @Nullable Scalar filter, List<Subplan> subplans) {
        arguments.forEach(each -> register(each, subplans));
        if (filter != null) {
            register(filter, subplans);
        }
    }

    private void register(Scalar scalar, List<Subplan> subplans) {
        for (Subplan subplan : scalar.subplans()) {
            nameOf(subplan.subquery(), subplan.isIndependent());
            subplans.add(subplan);
        }
    }

    private void line(String title, String text) {
        if (!text.isEmpty()) {
            lines.add(new PlanStep.Detail(title, List.of(text), false));
        }
    }

    private void list(String title, List<String> texts) {
        if (!texts.isEmpty()) {
            lines.add(new PlanStep.Detail(title, List.copyOf(texts), true));
        }
    }

    private void distance(IndexAccess.@Nullable Nearest nearest, List<String> names) {
        if (nearest == null) {
            return;
        }
        Function<Expr.Subquery, String> subqueries =
                subquery -> subqueryNames.getOrDefault(subquery, "SubPlan");
        line("Order By", ExprText.of(nearest.distance(), names, subqueries, constants));
        DistanceBound bound = nearest.bound();
        if (bound != null) {
            Expr condition = bound.condition().expr();
            line(
                    "Search While",
                    ExprText.of(condition, List.of("distance"), subqueries, constants));
        }
    }

    /// Shown where a scan must read every bucket of a hash-sharded index.
    private void buckets(IndexAccess access) {
        int buckets = access.spans().stream().mapToInt(IndexAccess.Span::buckets).max().orElse(1);
        if (buckets > 1) {
            line("Hash Buckets", Integer.toString(buckets));
        }
    }

    private String conditions(IndexAccess access, List<String> names, List<Subplan> subplans) {
        access.operands().distinct().forEach(operand -> register(operand, subplans));
        if (access.conditions().isEmpty()) {
            return "";
        }
        return ExprText.of(
                        Exprs.and(access.conditions()),
                        names,
                        subquery -> subqueryNames.getOrDefault(subquery, "SubPlan"),
                        constants)
                .replaceFirst("^true$", "");
    }

    private static List<String> sortKeys(List<SortKey> keys, List<String> names) {
        List<String> texts = new ArrayList<>();
        for (SortKey key : keys) {
            String text = key.slot() < names.size() ? names.get(key.slot()) : "#" + key.slot();
            String nulls =
                    key.nullsFirst() == key.descending()
                            ? ""
                            : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST";
            texts.add(text + (key.descending() ? " DESC" : "") + nulls);
        }
        return texts;
    }

    private List<String> pairNames(PlanNode join) {
        List<String> names = new ArrayList<>(names(join.inputs().get(0)));
        names.addAll(names(join.inputs().get(1)));
        return names;
    }

    private static List<String> names(TableRows table, String alias) {
        List<String> names = new ArrayList<>();
        for (RelationColumn column : table.table().columns()) {
            names.add(alias + "." + column.name());
        }
        return names;
    }

    private static List<String> names(PlanNode.ViewScan scan) {
        return scan.view().columns().stream()
                .map(column -> scan.alias() + "." + column.name())
                .toList();
    }

    /// The names of a node's columns.
    private List<String> names(PlanNode node) {
        return switch (node) {
            case PlanNode.TableScan scan ->
                    keyed(names(scan.table(), scan.alias()), scan.withKey());
            case PlanNode.IndexScan scan ->
                    keyed(names(scan.table(), scan.alias()), scan.withKey());
            case PlanNode.ViewScan scan -> names(scan);
            case PlanNode.Values values -> numbered("column", values.types().size());
            case PlanNode.FunctionScan scan ->
                    Collections.nCopies(
                            scan.calls().size() + (scan.ordinality() ? 1 : 0), scan.alias());
            case PlanNode.Project project -> texts(project.expressions(), names(project.input()));
            case PlanNode.ProjectSet project ->
                    texts(project.expressions(), names(project.input()));
            case PlanNode.HashJoin join -> joinNames(join.kind(), join);
            case PlanNode.MergeJoin merge -> names(merge.join());
            case PlanNode.OrderedJoin ordered -> names(ordered.join());
            case PlanNode.NestedLoop join -> joinNames(join.kind(), join);
            case PlanNode.BatchedJoin join -> {
                List<String> all = joinNames(join.kind(), join);
                boolean hasNumber =
                        join.numbersRows()
                                && (join.kind() == JoinKind.INNER || join.kind() == JoinKind.LEFT);
                yield hasNumber ? all.subList(0, all.size() - 1) : all;
            }
            case PlanNode.BatchKeys keys -> numbered("key", keys.width());
            case PlanNode.LateralJoin join -> joinNames(join.kind(), join);
            case PlanNode.LookupJoin join -> {
                List<String> all = new ArrayList<>(names(join.input()));
                if (join.kind() != JoinKind.SEMI && join.kind() != JoinKind.ANTI) {
                    all.addAll(keyed(names(join.table(), join.alias()), join.withKey()));
                }
                yield all;
            }
            case PlanNode.Aggregate aggregate -> {
                List<String> inner = names(aggregate.input());
                List<String> all = new ArrayList<>(texts(aggregate.groups(), inner));
                for (PlanNode.GroupedCall call : aggregate.calls()) {
                    AggregateCall aggregateCall = call.call();
                    all.add("(" + ExprText.aggregate(aggregateCall, inner, constants) + ")");
                }
                aggregate.sets().questions().forEach(question -> all.add("GROUPING"));
                yield all;
            }
            case PlanNode.StreamAggregate stream -> names(stream.aggregate());
            case PlanNode.PartialAggregate partial -> names(partial.aggregate());
            case PlanNode.FinalAggregate whole -> names(whole.aggregate());
            case PlanNode.Window window -> {
                List<String> all = new ArrayList<>(names(window.input()));
                window.calls().forEach(call -> all.add(call.call().name() + "() OVER"));
                yield all;
            }
            case PlanNode.SetOperation operation -> names(operation.left());
            case PlanNode.MergeAppend append -> names(append.inputs().getFirst());
            case PlanNode.With with -> names(with.body());
            case PlanNode.Recursive recursive -> names(recursive.base());
            case PlanNode.CommonScan scan -> numbered(scan.name() + ".column", scan.width());
            case PlanNode.Given given -> List.of();
            case PlanNode.Single single -> names(single.input());
        };
    }

    private List<String> directedKeys(
            List<Scalar> values, List<AggregateCall.Order> order, List<String> names) {
        List<String> keys = texts(values, names);
        List<String> directed = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            directed.add(keys.get(i) + (order.get(i).descending() ? " DESC" : ""));
        }
        return directed;
    }

    private List<String> joinNames(JoinKind kind, PlanNode join) {
        return kind == JoinKind.SEMI || kind == JoinKind.ANTI
                ? names(join.inputs().get(0))
                : pairNames(join);
    }

    private List<String> texts(List<Scalar> expressions, List<String> names) {
        return expressions.stream()
                .map(each -> ExprText.of(each.expr(), names, constants))
                .toList();
    }

    private static List<String> keyed(List<String> names, boolean withKey) {
        List<String> all = new ArrayList<>(names);
        if (withKey) {
            all.add("ctid");
        }
        return all;
    }

    private static List<String> numbered(String prefix, int count) {
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            names.add(prefix + i);
        }
        return names;
    }
}
