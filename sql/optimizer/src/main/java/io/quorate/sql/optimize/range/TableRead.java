package io.quorate.sql.optimize.range;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.stored.OutdatedIndexes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a query reads of one table or system view: the rows that satisfy some conjuncts, and some columns.
public final class TableRead {
    private final Rel.Scan scan;

    /// The conjuncts of row-level security. They are also the first of `conjuncts`.
    private final List<Expr> policy;

    private final List<Expr> conjuncts;
    private final BitSet columns;

    /// Whether rows are fetched even if their index entries have all columns that are read.
    private final boolean fetchesRows;

    private @Nullable List<AccessPath> paths;
    private @Nullable TermMatcher terms;

    /// All rows and columns.
    public TableRead(Rel.Scan scan) {
        this(scan, List.of(), List.of(), new BitSet(), false);
        columns.set(0, scan.types().size());
        TableDescriptor table = table();
        MaterializedQuery view = table == null ? null : table.query();
        if (view != null && !view.populated()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "materialized view \""
                                    + scan.relation().name()
                                    + "\" has not been populated")
                    .withHint("Use the REFRESH MATERIALIZED VIEW command.");
        }
    }

    /// All columns of the rows that the policies show.
    public static TableRead of(Rel.SecuredScan secured) {
        TableRead read = new TableRead(secured.scan()).and(Exprs.conjuncts(secured.condition()));
        return new TableRead(read.scan, read.conjuncts, read.conjuncts, read.columns, false);
    }

    private TableRead(
            Rel.Scan scan,
            List<Expr> policy,
            List<Expr> conjuncts,
            BitSet columns,
            boolean fetchesRows) {
        this.fetchesRows = fetchesRows;
        this.policy = policy;
        this.scan = scan;
        this.conjuncts = conjuncts;
        this.columns = columns;
    }

    /// With more conjuncts, evaluated after the present ones.
    public TableRead and(List<Expr> more) {
        List<Expr> all = new ArrayList<>(conjuncts);
        more.forEach(conjunct -> all.add(typed(conjunct, 0)));
        return new TableRead(scan, policy, all, columns, fetchesRows);
    }

    public TableRead withColumns(BitSet wanted) {
        return new TableRead(scan, policy, conjuncts, wanted, fetchesRows);
    }

    /// Returns the same read without index-only scans.
    public TableRead fetchingRows() {
        return new TableRead(scan, policy, conjuncts, columns, true);
    }

    public Rel.Scan scan() {
        return scan;
    }

    /// Null for a system view.
    public @Nullable TableDescriptor table() {
        return scan.relation() instanceof TableDescriptor table ? table : null;
    }

    public TableDescriptor requireTable() {
        return Check.present(table(), "the relation is a stored table");
    }

    public List<Expr> conjuncts() {
        return conjuncts;
    }

    /// Whether a conjunct is one of row-level security, which must be part of the scan's own filter.
    ///
    /// @param firstSlot where the table's columns begin in the row that the conjunct reads
    public boolean isOfPolicy(Expr conjunct, int firstSlot) {
        return policy.stream().anyMatch(each -> Exprs.shift(each, firstSlot).equals(conjunct));
    }

    /// Compiles conjuncts over the table's row so that no other sees a row that the policies hide. Every filter of a scan
    /// is made here.
    public @Nullable Scalar filter(List<Expr> some, ScalarCompiler compiler) {
        if (policy.isEmpty()) {
            return compiler.condition(some);
        }
        List<Expr> first = some.stream().filter(policy::contains).toList();
        List<Expr> ordered = new ArrayList<>(some);
        ordered.removeAll(first);
        if (first.isEmpty() || ordered.isEmpty()) {
            return compiler.condition(some);
        }
        // AND goes on after a NULL.
        ordered.addFirst(new Expr.IsTruth(Exprs.and(first), true, false));
        return compiler.condition(ordered);
    }

    /// What may spare a run the scan: the bounds of a partition, or else the conjuncts that read no column. Null if neither can.
    public @Nullable PartitionGuard guard(ScalarCompiler compiler) {
        MemberFilter filter = MemberFilter.of(scan, conjuncts, 0);
        if (filter != null) {
            return filter.guard(compiler::compile);
        }
        // Policies come before all other conditions, and a routine may rely on those before it.
        List<Expr> rowless =
                (policy.isEmpty() ? conjuncts : policy)
                        .stream()
                                .filter(each -> !Exprs.callsRoutine(each))
                                .filter(each ->
                                        Exprs.isRowless(each) && !Exprs.hasSideEffects(each))
                                .toList();
        return rowless.isEmpty()
                ? null
                : new PartitionGuard(
                        List.of(compiler.compile(Exprs.and(rowless))),
                        (values, _) -> Boolean.TRUE.equals(values[0]));
    }

    /// The columns that operators above the scan read; the others may be NULL.
    public BitSet columns() {
        return columns;
    }

    /// The index paths for its conjuncts.
    public List<AccessPath> paths() {
        if (paths == null) {
            TableDescriptor table = table();
            paths =
                    table == null
                            ? List.of()
                            : AccessPaths.of(table, scan.hidden(), conjuncts, 0, Exprs::isRowless);
        }
        return paths;
    }

    public List<VectorPath> vectorPaths() {
        TableDescriptor table = table();
        return table == null ? List.of() : AccessPaths.vectorPaths(table, scan.hidden(), conjuncts);
    }

    /// The oids of the distance functions that the table has vector indexes for.
    public List<Integer> distanceFunctions() {
        TableDescriptor table = table();
        return table == null
                ? List.of()
                : table.secondary().stream()
                        .filter(index -> index.offers(Capability.NEAREST_SEARCH))
                        .map(index -> VectorEntries.orderingOf(index).function())
                        .toList();
    }

    /// The path that reads one row by a unique key; null if there is none.
    public @Nullable AccessPath pathByKey() {
        TableDescriptor table = table();
        return table == null ? null : AccessPaths.byKey(table, scan.hidden(), conjuncts);
    }

    /// The selectivity of a call that an inverted index could narrow, by the statistics of terms. Null for any other predicate,
    /// and for a comparison of whole values.
    ///
    /// @param predicate over the table's row
    public @Nullable Double termSelectivity(Expr predicate) {
        return terms().candidates(typed(predicate, 0)).stream()
                .filter(each -> !TermCondition.isComparison(each.match().operator()))
                .map(TermMatcher.Candidate::estimate)
                .filter(estimate -> !estimate.isEverything())
                .map(TermEstimate::rows)
                .min(Double::compare)
                .orElse(null);
    }

    /// Whether the table has an inverted index.
    public boolean hasTerms() {
        TableDescriptor table = table();
        return table != null
                && table.indexes().stream().anyMatch(index -> index.offers(Capability.TERM_SEARCH));
    }

    /// Whether a predicate over the table's row searches a value that an inverted index holds the terms of.
    ///
    /// @param isComputed whether to look for index expressions instead of columns
    public boolean searchesValue(Expr predicate, boolean isComputed) {
        return Exprs.any(
                predicate,
                each ->
                        terms().searches(
                                        each,
                                        value -> (value instanceof Expr.ColumnRef) != isComputed));
    }

    private TermMatcher terms() {
        if (terms == null) {
            terms = AccessPaths.termMatcher(requireTable(), scan.hidden());
        }
        return terms;
    }

    /// The path as part of a plan. No condition of the statement is rechecked on a row that the policies hide.
    ///
    /// @param firstSlot where the table's columns begin in the row that the path's conjuncts read
    public IndexAccess access(AccessPath path, int firstSlot, Function<Expr, Scalar> compiler) {
        IndexAccess access = path.access(compiler);
        List<Expr> unproven = path.unproven(requireTable());
        List<Expr> checks = new ArrayList<>(unproven.isEmpty() ? path.rechecked() : unproven);
        boolean checksEntries = checksEntries(path.index());
        if (checks.isEmpty() && !checksEntries) {
            return access;
        }
        if (!policy.isEmpty()) {
            checks.removeIf(each -> isOfPolicy(each, firstSlot));
            checks.addFirst(
                    new Expr.IsTruth(Exprs.shift(Exprs.and(policy), firstSlot), true, false));
        }
        BitSet read =
                Slots.union(Slots.of(checks), Slots.of(path.rest()))
                        .get(firstSlot, firstSlot + scan.types().size());
        return access.withRecheck(
                new IndexAccess.Recheck(
                        new TableRows(
                                requireTable(), scan.withKey() ? null : Slots.union(columns, read)),
                        compiler.apply(Exprs.and(checks)),
                        !unproven.isEmpty(),
                        checksEntries));
    }

    /// See [IndexAccess#checksEntries]. The upgrade rebuilds an index that built-ins have changed.
    private boolean checksEntries(IndexDescriptor index) {
        TableDescriptor table = requireTable();
        return IndexRecords.mayHaveStaleEntries(table, index)
                && scan.hidden().stream()
                        .anyMatch(each -> {
                            ColumnDescriptor column = table.columns().get(each.position());
                            return index.isAbout(column.id())
                                    && OutdatedIndexes.canChange(column, each.value());
                        });
    }

    /// Restores the type modifiers of the table's columns, which index expressions are matched with.
    ///
    /// @param firstSlot where the table's columns begin in the row that the expression reads
    public Expr typed(Expr expr, int firstSlot) {
        List<? extends RelationColumn> declared = scan.relation().columns();
        return Exprs.rewrite(
                expr,
                each -> {
                    if (each instanceof Expr.ColumnRef column) {
                        int position = column.slot() - firstSlot;
                        if (position >= 0 && position < declared.size()) {
                            SqlType type = declared.get(position).type();
                            if (type.typmod() != column.type().typmod()) {
                                return new Expr.ColumnRef(column.slot(), type);
                            }
                        }
                    }
                    return each;
                });
    }

    /// The decoder for the wanted columns and those that the filter reads.
    public TableRows rows(List<Expr> filter) {
        return new TableRows(requireTable(), Slots.union(columns, Slots.of(filter)), fetchesRows);
    }

    /// @param path one of [#paths], in either direction
    public PlanNode indexScan(AccessPath path, ScalarCompiler compiler, double rows) {
        return new PlanNode.IndexScan(
                rows(path.rest()),
                scan.alias(),
                scan.withKey(),
                access(path, 0, compiler::compile).withGuard(guard(compiler)),
                filter(path.rest(), compiler),
                rows);
    }

    /// Whether the path's index entries suffice, so that no row is fetched.
    public boolean isCoveredBy(AccessPath path, List<Expr> filter) {
        return !scan.withKey()
                && !path.index().primary()
                && rows(filter).isCoveredBy(path.index())
                && !checksEntries(path.index());
    }
}
