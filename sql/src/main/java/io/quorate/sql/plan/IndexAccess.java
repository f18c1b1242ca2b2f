package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Which index entries a scan reads, and in which direction.
///
/// @param index whose order the rows have; the primary one for a union
/// @param spans may overlap; each row is returned once
/// @param conditions the conjuncts that the spans come from
/// @param implied the predicate of a partial index
/// @param guard null unless the table is a partition that may be pruned
public record IndexAccess(
        IndexDescriptor index,
        Kind kind,
        List<Span> spans,
        boolean reverse,
        List<Expr> conditions,
        List<Expr> implied,
        @Nullable PartitionGuard guard) {
    public enum Kind {
        /// Whole keys of a unique index.
        POINTS,
        RANGES,
        /// Ranges of several indexes.
        UNION
    }

    /// @param columns the constraints on each leading column; every column but the last has a discrete one
    /// @param byRowKey whether the only column is `ctid`, whose values are whole keys of the primary index
    public record Span(IndexDescriptor index, List<List<Constraint>> columns, boolean byRowKey) {}

    /// @param type of the operands, or of the array's elements
    public record Constraint(KeyComparison comparison, List<Scalar> operands, SqlType type) {}

    public IndexAccess withConditions(List<Expr> newConditions) {
        return new IndexAccess(index, kind, spans, reverse, newConditions, implied, guard);
    }

    public IndexAccess withGuard(@Nullable PartitionGuard newGuard) {
        return new IndexAccess(index, kind, spans, reverse, conditions, implied, newGuard);
    }

    public boolean isPoint() {
        return kind == Kind.POINTS;
    }

    public List<IndexDescriptor> indexes() {
        return spans.stream().map(Span::index).distinct().toList();
    }

    public String indexNames() {
        if (spans.getFirst().byRowKey()) {
            return "ctid";
        }
        return indexes().stream().map(IndexDescriptor::name).collect(Collectors.joining(", "));
    }

    /// Whether the ranges for any two sets of operands are the same or disjoint.
    public boolean isPrefixLookup() {
        return spans.size() == 1
                && spans.getFirst().columns().stream()
                        .allMatch(column ->
                                column.stream().anyMatch(each -> each.comparison().isDiscrete()));
    }
}
