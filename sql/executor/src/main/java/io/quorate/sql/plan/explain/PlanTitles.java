package io.quorate.sql.plan.explain;

import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// What EXPLAIN calls each kind of step.
final class PlanTitles {
    /// Ends the type in a step's title. The names that follow can contain these words too.
    private static final Pattern BEFORE_NAME = Pattern.compile(" (on|using) ");

    private PlanTitles() {}

    static String of(PlanNode node) {
        return switch (node) {
            case PlanNode.TableScan scan ->
                    "Seq Scan on " + named(scan.table().table().name(), scan.alias());
            case PlanNode.IndexScan scan ->
                    scanType(scan)
                            + (scan.access().reverse() ? " Backward using " : " using ")
                            + scan.access().indexNames()
                            + " on "
                            + named(scan.table().table().name(), scan.alias());
            case PlanNode.ViewScan scan ->
                    "System View Scan on " + named(scan.view().name(), scan.alias());
            case PlanNode.Values values -> values.types().isEmpty() ? "Result" : "Values Scan";
            case PlanNode.FunctionScan scan -> "Function Scan on " + scan.alias();
            case PlanNode.Project project -> "Result";
            case PlanNode.ProjectSet project -> "ProjectSet";
            case PlanNode.Filter filter -> "Filter";
            case PlanNode.HashJoin join -> "Hash" + kind(join.kind()) + " Join";
            case PlanNode.MergeJoin merge -> "Merge" + kind(merge.join().kind()) + " Join";
            case PlanNode.OrderedJoin ordered -> of(ordered.join());
            case PlanNode.NestedLoop join -> "Nested Loop" + kind(join.kind());
            case PlanNode.LookupJoin join ->
                    (join.isIndexOnly() ? "Index Only" : "Index")
                            + (join.access().skipTo() == null ? " Lookup" : " Skip Lookup")
                            + kind(join.kind())
                            + " Join using "
                            + join.access().indexNames()
                            + " on "
                            + named(join.table().table().name(), join.alias());
            case PlanNode.BatchedJoin join -> "Batched" + kind(join.kind()) + " Join";
            case PlanNode.BatchKeys _ -> "Batch Keys";
            case PlanNode.LateralJoin join -> "Lateral" + kind(join.kind()) + " Join";
            case PlanNode.Aggregate aggregate -> {
                List<List<Integer>> sets = aggregate.sets().sets();
                yield aggregate.groups().isEmpty()
                        ? "Aggregate"
                        : sets.contains(List.of()) ? "MixedAggregate" : "HashAggregate";
            }
            case PlanNode.StreamAggregate _ -> "GroupAggregate";
            case PlanNode.Gather gather -> "Gather";
            case PlanNode.PartialAggregate partial -> "Partial " + of(partial.aggregate());
            case PlanNode.FinalAggregate whole -> "Finalize " + of(whole.aggregate());
            case PlanNode.Staged staged -> "Gather Stages";
            case PlanNode.Given given -> "Given Rows";
            case PlanNode.Window window -> "WindowAgg";
            case PlanNode.Sort sort -> "Sort";
            case PlanNode.IncrementalSort _ -> "Incremental Sort";
            case PlanNode.PageSort _ -> "Page Sort";
            case PlanNode.MergeAppend _ -> "Merge Append";
            case PlanNode.Limit limit -> "Limit";
            case PlanNode.TopRows top -> "Top-N Sort";
            case PlanNode.Distinct distinct -> "Unique";
            case PlanNode.SetOperation operation ->
                    switch (operation.kind()) {
                        case UNION -> operation.all() ? "Append" : "HashUnion";
                        case INTERSECT -> "HashSetOp Intersect" + (operation.all() ? " All" : "");
                        case EXCEPT -> "HashSetOp Except" + (operation.all() ? " All" : "");
                    };
            case PlanNode.Materialize _ -> "Materialize";
            case PlanNode.With with -> "With";
            case PlanNode.CommonScan scan -> "CTE Scan on " + scan.name();
            case PlanNode.Recursive recursive -> "Recursive Union";
            case PlanNode.LockRows lock -> "LockRows";
            case PlanNode.Insert insert -> "Insert on " + name(insert.table());
            case PlanNode.Update update -> "Update on " + name(update.table());
            case PlanNode.Merge merge -> "Merge on " + name(merge.table());
            case PlanNode.Delete delete -> "Delete on " + name(delete.table());
        };
    }

    /// What PostgreSQL tells of each kind of step by keys.
    static Map<String, Object> properties(PlanNode node) {
        Map<String, Object> all = new LinkedHashMap<>();
        String type = BEFORE_NAME.split(of(node), 2)[0];
        all.put("Node Type", type);
        switch (node) {
            case PlanNode.TableScan scan -> relation(all, scan.table(), scan.alias());
            case PlanNode.IndexScan scan -> {
                all.put("Node Type", scanType(scan));
                all.put("Scan Direction", scan.access().reverse() ? "Backward" : "Forward");
                all.put("Index Name", scan.access().indexNames());
                relation(all, scan.table(), scan.alias());
            }
            case PlanNode.FunctionScan scan -> all.put("Alias", scan.alias());
            case PlanNode.HashJoin join -> join(all, "Hash Join", join.kind());
            case PlanNode.MergeJoin merge -> join(all, "Merge Join", merge.join().kind());
            case PlanNode.OrderedJoin ordered -> all.putAll(properties(ordered.join()));
            case PlanNode.NestedLoop join -> join(all, "Nested Loop", join.kind());
            case PlanNode.BatchedJoin join -> join(all, "Batched Join", join.kind());
            case PlanNode.LateralJoin join -> join(all, "Nested Loop", join.kind());
            case PlanNode.LookupJoin join -> {
                join(all, "Index Lookup Join", join.kind());
                all.put("Index Name", join.access().indexNames());
                relation(all, join.table(), join.alias());
            }
            case PlanNode.Aggregate aggregate -> aggregate(all, aggregate, "Simple");
            case PlanNode.PartialAggregate partial ->
                    aggregate(all, partial.aggregate(), "Partial");
            case PlanNode.FinalAggregate whole -> aggregate(all, whole.aggregate(), "Finalize");
            case PlanNode.StreamAggregate stream -> {
                aggregate(all, stream.aggregate(), "Simple");
                all.put("Strategy", "Sorted");
            }
            case PlanNode.CommonScan scan -> all.put("CTE Name", scan.name());
            case PlanNode.Insert insert -> change(all, type, insert.table());
            case PlanNode.Update update -> change(all, type, update.table());
            case PlanNode.Merge merge -> change(all, type, merge.table());
            case PlanNode.Delete delete -> change(all, type, delete.table());
            default -> {}
        }
        return all;
    }

    private static String scanType(PlanNode.IndexScan scan) {
        if (scan.access().skipTo() != null) {
            return scan.isIndexOnly() ? "Index Only Skip Scan" : "Index Skip Scan";
        }
        if (scan.isIndexOnly()) {
            return "Index Only Scan";
        }
        return switch (scan.access().kind()) {
            case POINTS -> "Index Lookup";
            case RANGES -> "Index Scan";
            case UNION -> "Index Union";
            case TERMS -> "Inverted Index Scan";
            case NEAREST -> "Vector Index Scan";
        };
    }

    private static void aggregate(
            Map<String, Object> all, PlanNode.Aggregate aggregate, String mode) {
        String title = of(aggregate);
        all.put("Node Type", "Aggregate");
        all.put(
                "Strategy",
                title.equals("Aggregate")
                        ? "Plain"
                        : title.equals("MixedAggregate") ? "Mixed" : "Hashed");
        all.put("Partial Mode", mode);
    }

    private static void relation(Map<String, Object> all, TableRows table, String alias) {
        all.put("Relation Name", table.table().name());
        all.put("Alias", alias);
    }

    private static void join(Map<String, Object> all, String type, JoinKind kind) {
        all.put("Node Type", type);
        all.put("Join Type", kind == JoinKind.INNER ? "Inner" : kind(kind).strip());
    }

    private static void change(
            Map<String, Object> all, String operation, PlanNode.ChangedTable table) {
        all.put("Node Type", "ModifyTable");
        all.put("Operation", operation);
        relation(all, table.rows(), table.rows().table().name());
    }

    private static String kind(JoinKind kind) {
        return switch (kind) {
            case INNER -> "";
            case LEFT -> " Left";
            case RIGHT -> " Right";
            case FULL -> " Full";
            case SEMI -> " Semi";
            case ANTI -> " Anti";
        };
    }

    private static String name(PlanNode.ChangedTable table) {
        TableDescriptor descriptor = table.rows().table();
        return Identifiers.quote(descriptor.name());
    }

    private static String named(String name, String alias) {
        return Identifiers.quote(name) + (name.equals(alias) ? "" : " " + Identifiers.quote(alias));
    }
}
