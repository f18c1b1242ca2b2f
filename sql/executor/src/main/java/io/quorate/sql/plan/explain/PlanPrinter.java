package io.quorate.sql.plan.explain;

import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.ObjectNames;
import io.quorate.txn.internal.Transaction.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Prints plans as PostgreSQL's EXPLAIN does.
public final class PlanPrinter {
    /// @param costs whether estimates are shown
    /// @param timing whether times are, where they were measured
    public record Style(boolean verbose, boolean costs, boolean timing) {
        public static final Style PLAIN = new Style(false, true, false);
    }

    private final Style style;
    private final @Nullable Meter meter;
    private final List<String> lines = new ArrayList<>();

    private PlanPrinter(Style style, @Nullable Meter meter) {
        this.style = style;
        this.meter = meter;
    }

    /// @param meter of the run that was measured, if one was
    public static List<String> text(
            PhysicalPlan plan, Style style, @Nullable Meter meter, ObjectNames names) {
        PlanPrinter printer = new PlanPrinter(style, meter);
        printer.step(Explainer.explain(plan.root(), style.verbose(), meter, names), 0, true);
        return List.copyOf(printer.lines);
    }

    /// With `?` for every constant, so that it reveals no value of the statement.
    public static List<String> withoutConstants(PhysicalPlan plan) {
        PlanPrinter printer = new PlanPrinter(Style.PLAIN, null);
        printer.step(Explainer.withoutConstants(plan.root()), 0, true);
        return List.copyOf(printer.lines);
    }

    /// @param column at which the step's own line begins
    private void step(PlanStep step, int column, boolean isRoot) {
        int start = column;
        if (!step.label().isEmpty()) {
            lines.add(" ".repeat(column) + step.label());
            start += 2;
        }
        String arrow = isRoot ? "" : "->  ";
        lines.add(" ".repeat(start) + arrow + PlanTitles.of(step.node()) + figures(step));
        int inner = start + arrow.length() + 2;
        for (PlanStep.Detail detail : step.details()) {
            lines.add(
                    " ".repeat(inner) + detail.title() + ": " + String.join(", ", detail.texts()));
        }
        Footprint footprint = meter == null ? null : meter.of(step.node()).footprint();
        if (footprint != null && !footprint.text().isEmpty()) {
            lines.add(" ".repeat(inner) + footprint.text());
        }
        Effort effort = meter == null ? null : meter.of(step.node()).effort();
        if (effort != null) {
            lines.add(
                    " ".repeat(inner)
                            + "Regions: "
                            + effort.regions()
                            + "  Requests: "
                            + effort.requests()
                            + "  Bytes: "
                            + effort.resultBytes());
        }
        List<String> restrictedBy =
                meter == null ? List.of() : meter.of(step.node()).restrictedBy();
        if (!restrictedBy.isEmpty()) {
            lines.add(" ".repeat(inner) + "Runtime Filter: " + String.join(", ", restrictedBy));
        }
        Meter.StageEffort stages = meter == null ? null : meter.of(step.node()).stages();
        if (stages != null) {
            lines.add(
                    " ".repeat(inner)
                            + "Stages: "
                            + stages.stages()
                            + "  Tasks: "
                            + stages.tasks()
                            + "  Attempts: "
                            + stages.attempts()
                            + "  Bytes: "
                            + stages.bytes());
            if (stages.failure() != null) {
                lines.add(" ".repeat(inner) + "Done Here Because: " + stages.failure());
            }
        }
        step.steps().forEach(each -> step(each, inner, false));
    }

    private String figures(PlanStep step) {
        PlanNode node = step.node();
        Estimate estimate = step.estimate();
        String expected =
                style.costs()
                        ? String.format(
                                Locale.ROOT,
                                "  (cost=%.2f..%.2f rows=%d width=%d)",
                                estimate.startup(),
                                estimate.total(),
                                expectedRows(node),
                                estimate.width())
                        : "";
        Meter measured = meter;
        if (measured == null) {
            return expected;
        }
        Meter.Count count = measured.of(node);
        String gap = expected.isEmpty() ? "  " : " ";
        if (count.runs() == 0) {
            // How many rows a step gave in the middle of a stage is not told.
            return count.isElsewhere() ? expected : expected + gap + "(never executed)";
        }
        String times =
                style.timing() && !count.isElsewhere()
                        ? String.format(
                                Locale.ROOT,
                                "time=%.3f..%.3f ",
                                count.millisToFirstRow(),
                                count.millis())
                        : "";
        return expected
                + gap
                + "(actual "
                + times
                + "rows="
                + Math.round(count.rows())
                + " loops="
                + count.runs()
                + ")";
    }

    static long expectedRows(PlanNode node) {
        return Math.max(1, Math.round(node.rows()));
    }
}
