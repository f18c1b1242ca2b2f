package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.row.TableRows;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which index entries a scan reads, and in which direction.
///
/// @param index whose order the rows have; the primary one for a union or a search
/// @param spans may overlap; each row is returned once
/// @param search what it looks up in inverted indexes; null for nothing
/// @param recheck null unless the kind is [Kind#TERMS], or the index may have stale entries
/// @param conditions the conjuncts that the spans and the search come from
/// @param implied the predicate of a partial index
/// @param guard null unless the table is a partition that may be pruned
/// @param nearest null unless the kind is [Kind#NEAREST]
public record IndexAccess(
        IndexDescriptor index,
        Kind kind,
        List<Span> spans,
        @Nullable TermCondition<Scalar> search,
        @Nullable Recheck recheck,
        boolean reverse,
        List<Expr> conditions,
        List<Expr> implied,
        @Nullable PartitionGuard guard,
        @Nullable Nearest nearest) {
    public enum Kind {
        /// Whole keys of a unique index.
        POINTS,
        RANGES,
        /// Ranges of several indexes, and perhaps a search.
        UNION,
        /// A search alone, which gives its rows in ascending order of their keys.
        TERMS,
        /// The rows that a vector index finds, in the order of their distances.
        NEAREST
    }

    /// The search of a vector index.
    ///
    /// @param distance between `indexed`, which is over the table's row, and `query`, which needs no row
    /// @param measurable whether `indexed` may be computed for a row that fails the scan's filter; null for always
    /// @param bound null if the filter puts none on the distance
    public record Nearest(
            Expr distance,
            Scalar indexed,
            Scalar query,
            @Nullable Scalar measurable,
            @Nullable DistanceBound bound) {}

    public static IndexAccess of(IndexDescriptor index, Nearest nearest) {
        return new IndexAccess(
                index,
                Kind.NEAREST,
                List.of(),
                null,
                null,
                false,
                List.of(),
                List.of(),
                null,
                nearest);
    }

    /// What a row must satisfy, before any filter, when a search finds more than its conditions admit.
    ///
    /// @param rows decodes the columns that the scan reads, and those of the condition
    /// @param condition over the outer row, if there is one, followed by the table's
    /// @param mayBeStale whether an entry may be older than its row, so that an exact search proves nothing
    /// @param checksEntries see [IndexAccess#checksEntries]
    public record Recheck(
            TableRows rows, Scalar condition, boolean mayBeStale, boolean checksEntries) {}

    /// @param columns the constraints on each leading column; every column but the last has a discrete one
    /// @param byRowKey whether the only column is `ctid`, whose values are whole keys of the primary index
    /// @param skipTo null unless it is a skip scan. The first columns of this span have no
    ///     constraints, and entries that agree in them form a *group*. The scan may leave out a
    ///     group's entries that fail the other constraints, and its filter must reject them
    public record Span(
            IndexDescriptor index,
            List<List<Constraint>> columns,
            boolean byRowKey,
            @Nullable Span skipTo) {
        public Span(IndexDescriptor index, List<List<Constraint>> columns, boolean byRowKey) {
            this(index, columns, byRowKey, null);
        }

        /// How many leading columns have no constraints.
        public int skippedColumns() {
            return (int) columns.stream().takeWhile(List::isEmpty).count();
        }

        /// Whether it names single values for all columns of its index.
        public boolean fixesAllColumns() {
            return !columns.isEmpty()
                    && columns.size() == index.columnIds().size()
                    && isDiscrete(columns.getLast());
        }

        /// In how many buckets each of its ranges must be read.
        public int buckets() {
            return index.hashBuckets() == 0 || byRowKey || fixesAllColumns()
                    ? 1
                    : index.hashBuckets();
        }

        /// Whether each column has only one constraint, which allows one value at most.
        public boolean isSingle() {
            for (int i = 0; i < columns.size(); i++) {
                List<Constraint> column = columns.get(i);
                if (column.size() != 1 || !column.getFirst().isSingle()) {
                    return false;
                }
            }
            return !byRowKey;
        }
    }

    /// A comparison of one column of the index with operands.
    public record Constraint(
            KeyComparison comparison, List<Scalar> operands, KeyConversion conversion) {
        /// Whether it is an equality that one value of the column satisfies at most.
        public boolean isSingle() {
            return comparison == KeyComparison.EQUAL
                    && operands.size() == 1
                    && conversion.equalValuesMax() == 1;
        }
    }

    public IndexAccess withConditions(List<Expr> newConditions) {
        return new IndexAccess(
                index,
                kind,
                spans,
                search,
                recheck,
                reverse,
                newConditions,
                implied,
                guard,
                nearest);
    }

    public IndexAccess withGuard(@Nullable PartitionGuard newGuard) {
        return new IndexAccess(
                index,
                kind,
                spans,
                search,
                recheck,
                reverse,
                conditions,
                implied,
                newGuard,
                nearest);
    }

    public IndexAccess withRecheck(Recheck newRecheck) {
        return new IndexAccess(
                index,
                kind,
                spans,
                search,
                newRecheck,
                reverse,
                conditions,
                implied,
                guard,
                nearest);
    }

    /// What it computes before it reads an index.
    public Stream<Scalar> operands() {
        if (nearest != null) {
            return Stream.of(nearest.query());
        }
        return Stream.concat(
                Stream.concat(spans.stream(), Stream.ofNullable(skipTo()))
                        .flatMap(span -> span.columns().stream())
                        .flatMap(List::stream)
                        .flatMap(constraint -> constraint.operands().stream()),
                matches().flatMap(match -> match.operands().stream()));
    }

    private Stream<TermCondition.Match<Scalar>> matches() {
        return search == null ? Stream.empty() : search.matches();
    }

    /// Whether each entry is compared with its row, because the index has no records, and a change
    /// of its expression's result may have left entries behind.
    public boolean checksEntries() {
        return recheck != null && recheck.checksEntries();
    }

    /// Null unless it is a skip scan, which has one span; see [Span#skipTo].
    public @Nullable Span skipTo() {
        return spans.isEmpty() ? null : spans.getFirst().skipTo();
    }

    public boolean isPoint() {
        return kind == Kind.POINTS;
    }

    /// Whether it reads at most one key of a unique index.
    public boolean isSingleLookup() {
        return isPoint() && spans.size() == 1 && spans.getFirst().isSingle();
    }

    /// Those of the spans.
    public List<IndexDescriptor> indexes() {
        return spans.stream().map(Span::index).distinct().toList();
    }

    public String indexNames() {
        if (nearest != null) {
            return index.name();
        }
        if (spans.stream().anyMatch(Span::byRowKey)) {
            return "ctid";
        }
        return Stream.concat(
                        spans.stream().map(Span::index), matches().map(TermCondition.Match::index))
                .map(IndexDescriptor::name)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /// Whether it reads ranges below given values of the index's first column. Those of two outer rows seldom overlap.
    public boolean hasDiscretePrefix() {
        if (kind != Kind.RANGES || spans.size() != 1) {
            return false;
        }
        List<List<Constraint>> columns = spans.getFirst().columns();
        return columns.size() != 1 || isDiscrete(columns.getFirst());
    }

    /// Whether the constraints of a column allow only single values.
    private static boolean isDiscrete(List<Constraint> column) {
        for (Constraint constraint : column) {
            if (constraint.comparison().isDiscrete()) {
                return true;
            }
        }
        return false;
    }
}
