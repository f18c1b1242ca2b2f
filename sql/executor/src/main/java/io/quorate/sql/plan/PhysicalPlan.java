package io.quorate.sql.plan;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How a statement is executed, as immutable data. Valid for the schema version it was planned for.
///
/// @param pruning null unless a run may need fewer partitions than the plan has
/// @param byConstants null unless some values, as constants, would simplify the statement or make an index usable
/// @param bySelectivity null unless values change its row estimates
public record PhysicalPlan(
        Kind kind,
        PlanNode root,
        boolean returnsRows,
        boolean locks,
        List<OutputColumn> columns,
        List<SqlType> parameterTypes,
        TableAccess access,
        Planning planning,
        @Nullable RuntimePruning pruning,
        @Nullable ValueDependence byConstants,
        @Nullable ValueDependence bySelectivity) {
    /// @param cost the optimizer's estimate for one run; comparable between plans of one statement
    public record Planning(Path path, double cost) {
        /// For a part of a plan that another node made.
        public static final Planning NONE = new Planning(Path.FAST, 0);
    }

    /// What planned the statement.
    public enum Path {
        FAST("fast path"),
        /// Calcite optimized at least one of its queries.
        CALCITE("Calcite");

        private final String title;

        Path(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    /// The first word of the command tag.
    public enum Kind {
        SELECT,
        INSERT,
        UPDATE,
        DELETE,
        MERGE
    }

    /// Whether it needs a transaction that may write.
    public boolean writes() {
        return kind != Kind.SELECT || locks;
    }

    /// The tables it writes to, and those whose rows foreign keys make it look at: none of them may
    /// change its definition until the transaction is over.
    public List<TableDescriptor> changedTables() {
        return changedTables(root);
    }

    private static List<TableDescriptor> changedTables(PlanNode node) {
        return switch (node) {
            case PlanNode.Insert insert -> insert.table().keys().reached();
            case PlanNode.Update update -> update.table().keys().reached();
            case PlanNode.Delete delete -> delete.table().keys().reached();
            case PlanNode.Merge merge -> merge.table().keys().reached();
            case PlanNode.With with -> {
                List<TableDescriptor> all = new ArrayList<>(changedTables(with.body()));
                with.tables().forEach(table -> all.addAll(changedTables(table.plan())));
                yield all;
            }
            default -> List.of();
        };
    }

    /// The tables whose `xmin` or `ctid` it may read; some perhaps twice.
    public List<TableDescriptor> tablesWithVersions() {
        return Stream.concat(access.scanned().stream(), changedTables().stream())
                .filter(table -> !table.systemColumns().isEmpty())
                .toList();
    }

    /// Its inputs, and the common tables of a WITH.
    public static List<PlanNode> partsOf(PlanNode node) {
        if (!(node instanceof PlanNode.With with)) {
            return node.inputs();
        }
        List<PlanNode> parts = new ArrayList<>(node.inputs());
        with.tables().forEach(table -> parts.add(table.plan()));
        return parts;
    }

    /// Whether a part of it changes rows that other parts may read.
    public boolean changesInWith() {
        return root instanceof PlanNode.With with && with.changes();
    }
}
