package io.quorate.sql.plan.explain;

import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.ObjectNames;
import io.quorate.txn.internal.Transaction.Effort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Prints plans as PostgreSQL's `EXPLAIN (FORMAT JSON)` does: the same keys for what both have.
public final class PlanJson {
    private final PlanPrinter.Style style;
    private final @Nullable Meter meter;

    private record Written(String json) {}

    private PlanJson(PlanPrinter.Style style, @Nullable Meter meter) {
        this.style = style;
        this.meter = meter;
    }

    /// The object of the plan's root, for [#document].
    public static String steps(
            PhysicalPlan plan, PlanPrinter.Style style, @Nullable Meter meter, ObjectNames names) {
        PlanStep root = Explainer.explain(plan.root(), style.verbose(), meter, names);
        StringBuilder out = new StringBuilder();
        write(new PlanJson(style, meter).step(root, ""), 2, out);
        return out.toString();
    }

    /// @param summary what else is to be said of the whole statement, texts and figures by their names
    public static String document(String steps, Map<String, Object> summary) {
        Map<String, Object> whole = new LinkedHashMap<>();
        whole.put("Plan", new Written(steps));
        whole.putAll(summary);
        StringBuilder out = new StringBuilder();
        write(List.of(whole), 0, out);
        return out.toString();
    }

    private Map<String, Object> step(PlanStep step, String relationship) {
        Map<String, Object> json = new LinkedHashMap<>(PlanTitles.properties(step.node()));
        if (!relationship.isEmpty()) {
            json.put("Parent Relationship", relationship);
        }
        if (!step.label().isEmpty()) {
            json.put("Subplan Name", step.label());
        }
        json.put("Parallel Aware", false);
        json.put("Async Capable", false);
        if (style.costs()) {
            json.put("Startup Cost", step.estimate().startup());
            json.put("Total Cost", step.estimate().total());
            json.put("Plan Rows", PlanPrinter.expectedRows(step.node()));
            json.put("Plan Width", step.estimate().width());
        }
        Meter measured = meter;
        if (measured != null) {
            Meter.Count count = measured.of(step.node());
            if (style.timing() && !count.isElsewhere()) {
                json.put("Actual Startup Time", count.millisToFirstRow());
                json.put("Actual Total Time", count.millis());
            }
            json.put("Actual Rows", Math.round(count.rows()));
            json.put("Actual Loops", count.runs());
            Meter.StageEffort stages = count.stages();
            if (stages != null) {
                json.put("Stages", stages.stages());
                json.put("Tasks", stages.tasks());
                json.put("Attempts", stages.attempts());
                json.put("Stage Bytes", stages.bytes());
            }
            Effort effort = count.effort();
            if (effort != null) {
                json.put("Regions", effort.regions());
                json.put("Requests", effort.requests());
                json.put("Result Bytes", effort.resultBytes());
            }
            if (!count.restrictedBy().isEmpty()) {
                json.put("Runtime Filter", count.restrictedBy());
            }
        }
        details(step, json);
        Footprint footprint = measured == null ? null : measured.of(step.node()).footprint();
        if (footprint != null) {
            json.putAll(footprint.properties());
        }
        List<Object> steps = new ArrayList<>();
        for (int i = 0; i < step.steps().size(); i++) {
            PlanStep each = step.steps().get(i);
            steps.add(step(each, relationship(step.node(), each, i)));
        }
        if (!steps.isEmpty()) {
            json.put("Plans", steps);
        }
        return json;
    }

    private static String relationship(PlanNode parent, PlanStep step, int place) {
        if (!step.label().isEmpty()) {
            return step.label().startsWith("SubPlan") ? "SubPlan" : "InitPlan";
        }
        return parent instanceof PlanNode.SetOperation || parent instanceof PlanNode.MergeAppend
                ? "Member"
                : place == 0 ? "Outer" : "Inner";
    }

    /// Several keys of one name are those of grouping sets.
    private static void details(PlanStep step, Map<String, Object> json) {
        List<Object> sets = new ArrayList<>();
        for (PlanStep.Detail detail : step.details()) {
            Object value = detail.isList() ? detail.texts() : detail.texts().getFirst();
            if (detail.title().equals("Hash Key")) {
                sets.add(Map.of("Hash Keys", value));
            } else {
                json.put(detail.title(), value);
            }
        }
        if (!sets.isEmpty()) {
            json.put("Grouping Sets", sets);
        }
    }

    private static void write(Object value, int depth, StringBuilder out) {
        switch (value) {
            case String text -> JsonFormat.quote(text, out);
            case Written(String json) -> out.append(json);
            case Double number -> out.append(String.format(Locale.ROOT, "%.3f", number));
            case Map<?, ?> object -> {
                List<Runnable> members = new ArrayList<>();
                object.forEach((name, member) ->
                        members.add(() -> {
                            JsonFormat.quote(name.toString(), out);
                            write(member, depth + 1, out.append(": "));
                        }));
                enclosed('{', members, '}', depth, out);
            }
            case List<?> list when list.stream().allMatch(String.class::isInstance) -> {
                out.append('[');
                for (int i = 0; i < list.size(); i++) {
                    JsonFormat.quote(list.get(i).toString(), out.append(i == 0 ? "" : ", "));
                }
                out.append(']');
            }
            case List<?> list -> {
                List<Runnable> members = new ArrayList<>();
                list.forEach(member -> members.add(() -> write(member, depth + 1, out)));
                enclosed('[', members, ']', depth, out);
            }
            default -> out.append(value);
        }
    }

    /// Each member on a line of its own.
    private static void enclosed(
            char open, List<Runnable> members, char close, int depth, StringBuilder out) {
        out.append(open);
        for (int i = 0; i < members.size(); i++) {
            out.append(i == 0 ? "\n" : ",\n").append("  ".repeat(depth + 1));
            members.get(i).run();
        }
        out.append('\n').append("  ".repeat(depth)).append(close);
    }
}
