package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Enumerates the ways to read a table through its indexes.
public final class AccessPaths {
    private static final int UNION_BRANCHES_MAX = 256;

    /// Chooses the index for a branch of a union: a unique key, else the most columns, else the primary index.
    private static final Comparator<AccessPath> NARROWNESS =
            Comparator.comparing(AccessPath::isPoint)
                    .thenComparingInt(path -> path.spans().getFirst().columns().size())
                    .thenComparing(path ->
                            path.spans().getFirst().has(0, atom -> atom.comparison().isDiscrete()))
                    .thenComparing(path -> path.index().primary());

    private final TableDescriptor table;
    private final Map<Integer, Expr> expressions = new HashMap<>();
    private final Map<IndexDescriptor, List<KeyColumn>> keyColumns = new IdentityHashMap<>(4);
    private final int firstSlot;
    private final Predicate<Expr> isGiven;

    private AccessPaths(
            TableDescriptor table,
            List<Assignment> hidden,
            int firstSlot,
            Predicate<Expr> isGiven) {
        this.table = table;
        this.firstSlot = firstSlot;
        this.isGiven = isGiven;
        hidden.forEach(
                each -> expressions.put(each.position(), Exprs.shift(each.value(), firstSlot)));
    }

    /// One path for each ordered index that holds all matching rows, constrained or not, one search of all
    /// inverted indexes, and a union for each OR whose branches need different indexes.
    ///
    /// @param hidden the expressions and predicates of the table's indexes, over the table's own row
    /// @param firstSlot where the table's columns begin in the row that the conjuncts refer to
    /// @param isGiven whether an expression can be computed before the table is read
    public static List<AccessPath> of(
            TableDescriptor table,
            List<Assignment> hidden,
            List<Expr> conjuncts,
            int firstSlot,
            Predicate<Expr> isGiven) {
        AccessPaths finder = new AccessPaths(table, hidden, firstSlot, isGiven);
        List<AccessPath> paths = finder.scans(table.validIndexes(), conjuncts);
        TermMatcher terms = finder.termMatcher();
        AccessPath search = finder.search(terms, conjuncts);
        if (search != null) {
            paths.add(search);
        }
        for (Expr conjunct : conjuncts) {
            AccessPath union =
                    conjunct instanceof Expr.Or or && table.validIndexes().size() > 1
                            ? finder.union(or, terms, conjuncts)
                            : null;
            if (union != null) {
                paths.add(union);
            }
            AccessPath byRowKey = finder.byRowKey(conjunct, conjuncts);
            if (byRowKey != null) {
                paths.add(byRowKey);
            }
        }
        return paths;
    }

    /// The vector indexes whose predicates the conjuncts imply.
    static List<VectorPath> vectorPaths(
            TableDescriptor table, List<Assignment> hidden, List<Expr> conjuncts) {
        List<VectorPath> paths = new ArrayList<>(0);
        for (IndexDescriptor index : table.secondary()) {
            if (!index.isValid() || !index.offers(Capability.NEAREST_SEARCH)) {
                continue;
            }
            AccessPaths finder = new AccessPaths(table, hidden, 0, Exprs::isRowless);
            List<KeyColumn> columns = finder.columnsOf(index);
            Expr predicate = finder.predicateOf(index);
            if (!columns.isEmpty()
                    && predicate != null
                    && (!index.isPartial() || Implication.holds(conjuncts, predicate))) {
                List<Expr> implied = Exprs.conjuncts(predicate);
                paths.add(
                        new VectorPath(
                                index,
                                columns.getFirst().value(),
                                implied,
                                conjuncts.stream()
                                        .filter(each ->
                                                IndexRecords.mayHaveStaleEntries(table, index)
                                                        || !Implication.holds(implied, each))
                                        .toList()));
            }
        }
        return paths;
    }

    /// The path that reads one row by a unique key, the primary key if possible; null if there is none.
    static @Nullable AccessPath byKey(
            TableDescriptor table, List<Assignment> hidden, List<Expr> conjuncts) {
        AccessPaths finder = new AccessPaths(table, hidden, 0, Exprs::isRowless);
        for (IndexDescriptor index : table.validIndexes()) {
            AccessPath path = index.unique() ? finder.scan(index, conjuncts) : null;
            if (path != null && path.isPoint() && path.seeks() == 1) {
                return path;
            }
        }
        return null;
    }

    /// For predicates over the table's own row, whose other operands need not be known before the scan.
    static TermMatcher termMatcher(TableDescriptor table, List<Assignment> hidden) {
        return new AccessPaths(table, hidden, 0, operand -> Exprs.slots(operand).isEmpty())
                .termMatcher();
    }

    private TermMatcher termMatcher() {
        List<TermMatcher.Column> columns = new ArrayList<>(0);
        for (IndexDescriptor index : table.validIndexes()) {
            List<OperatorClass> classes = IndexTerms.classesOf(index);
            Expr predicate = predicateOf(index);
            for (int i = 0;
                    predicate != null && i < classes.size() && i < columnsOf(index).size();
                    i++) {
                columns.add(
                        new TermMatcher.Column(
                                index,
                                i,
                                columnsOf(index).get(i).value(),
                                classes.get(i),
                                predicate));
            }
        }
        return new TermMatcher(table, columns, isGiven);
    }

    /// Intersects all that inverted indexes narrow: the executor finds the most selective part. Null if they narrow nothing.
    private @Nullable AccessPath search(TermMatcher terms, List<Expr> conjuncts) {
        List<TermCondition<Expr>> parts = new ArrayList<>(0);
        List<Expr> conditions = new ArrayList<>(0);
        List<Expr> rest = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            TermCondition<Expr> part = terms.match(conjunct, conjuncts);
            if (part == null) {
                rest.add(conjunct);
            } else {
                parts.add(part);
                conditions.add(conjunct);
            }
        }
        return parts.isEmpty()
                ? null
                : new AccessPath(
                        table.primary(),
                        List.of(),
                        new TermCondition.AllOf<>(parts),
                        conditions,
                        List.of(),
                        rest,
                        orderOf(table.primary(), conjuncts),
                        false);
    }

    private List<AccessPath> scans(List<IndexDescriptor> indexes, List<Expr> conjuncts) {
        List<AccessPath> paths = new ArrayList<>();
        for (IndexDescriptor index : indexes) {
            AccessPath path = scan(index, conjuncts);
            if (path != null) {
                paths.add(path);
            }
        }
        return paths;
    }

    /// Null if the index has no order, or may lack a matching row.
    private @Nullable AccessPath scan(IndexDescriptor index, List<Expr> conjuncts) {
        List<KeyColumn> columns = columnsOf(index);
        if (!index.offers(Capability.RANGE_SCAN) || columns.size() < index.columnIds().size()) {
            return null;
        }
        Expr predicate = predicateOf(index);
        if (predicate == null || (index.isPartial() && !Implication.holds(conjuncts, predicate))) {
            return null;
        }
        List<Expr> implied = Exprs.conjuncts(predicate);
        IndexMatcher match =
                new IndexMatcher(index, new KeyPredicates(columns, isGiven), conjuncts);
        List<Expr> rest = match.rest();
        if (index.isPartial()) {
            rest.removeIf(each -> Implication.holds(implied, each));
        }
        return new AccessPath(
                index,
                match.spans(),
                null,
                match.conditions(),
                implied,
                rest,
                orderOf(index, conjuncts),
                false);
    }

    /// Null if the binder did not supply it.
    private @Nullable Expr predicateOf(IndexDescriptor index) {
        return index.isPartial()
                ? expressionAt(table.positionOf(index.predicateId()))
                : Expr.Constant.TRUE;
    }

    /// Null unless the conjunct lists values of `ctid`, or keys for `ctid::bytea`.
    private @Nullable AccessPath byRowKey(Expr conjunct, List<Expr> conjuncts) {
        int position = table.positionOf(VersionColumn.CTID.id());
        if (position < 0) {
            return null;
        }
        Expr ctid = new Expr.ColumnRef(firstSlot + position, SqlType.TID);
        if (!Exprs.any(conjunct, ctid::equals)) {
            return null;
        }
        Expr key = Exprs.rowKey(ctid);
        boolean namesKeys = Exprs.any(conjunct, key::equals);
        Expr rowKey = namesKeys ? key : ctid;
        KeyPredicates predicates =
                new KeyPredicates(
                        List.of(new KeyColumn(rowKey, true, ColumnOrder.ASCENDING)), isGiven);
        List<Span> spans = new ArrayList<>();
        for (Term term : predicates.terms(conjunct)) {
            if (!term.exact()
                    || term.atoms().size() != 1
                    || !term.atoms().getFirst().comparison().isEquality()) {
                return null;
            }
            spans.add(Span.ofRowKeys(table.primary(), term.atoms().getFirst()));
        }
        List<Expr> rest = new ArrayList<>(conjuncts);
        // A tid also names a version of the row, which remains to be compared.
        if (namesKeys) {
            rest.remove(conjunct);
        }
        return new AccessPath(
                table.primary(),
                spans,
                null,
                List.of(conjunct),
                List.of(),
                rest,
                orderOf(table.primary(), conjuncts),
                false);
    }

    /// The indexes over a column that the predicate reads.
    private List<IndexDescriptor> indexesFor(Expr predicate) {
        BitSet slots = Exprs.slots(predicate);
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor index : table.validIndexes()) {
            for (KeyColumn column : columnsOf(index)) {
                if (!(column.value() instanceof Expr.ColumnRef plain) || slots.get(plain.slot())) {
                    indexes.add(index);
                    break;
                }
            }
        }
        return indexes;
    }

    /// Null unless every branch has an index, and one scan or search cannot serve them all.
    private @Nullable AccessPath union(Expr.Or or, TermMatcher terms, List<Expr> conjuncts) {
        List<Expr> branches = branches(or).toList();
        if (branches.size() > UNION_BRANCHES_MAX) {
            return null;
        }
        List<Span> spans = new ArrayList<>();
        List<TermCondition<Expr>> searches = new ArrayList<>();
        for (Expr branch : branches) {
            List<Expr> own = Exprs.conjuncts(branch);
            List<Expr> all = new ArrayList<>(own);
            conjuncts.stream().filter(each -> !(each instanceof Expr.Or)).forEach(all::add);
            AccessPath best =
                    scans(indexesFor(branch), all).stream()
                            .filter(path -> !Collections.disjoint(path.conditions(), own))
                            .max(NARROWNESS)
                            .orElse(null);
            if (best != null) {
                spans.addAll(best.spans());
                continue;
            }
            TermCondition<Expr> search = terms.match(branch, all);
            if (search == null) {
                return null;
            }
            searches.add(search);
        }
        if (spans.stream().map(Span::index).distinct().count() < (searches.isEmpty() ? 2 : 1)) {
            return null;
        }
        return new AccessPath(
                table.primary(),
                spans,
                searches.isEmpty() ? null : new TermCondition.AnyOf<>(searches),
                List.of(or),
                List.of(),
                conjuncts,
                orderOf(table.primary(), conjuncts),
                false);
    }

    private static Stream<Expr> branches(Expr predicate) {
        if (predicate instanceof Expr.Or or) {
            return or.children().stream().flatMap(AccessPaths::branches);
        }
        return KeyPredicates.isNeverTrue(predicate) ? Stream.empty() : Stream.of(predicate);
    }

    private IndexOrder orderOf(IndexDescriptor index, List<Expr> conjuncts) {
        List<KeyColumn> columns = columnsOf(index);
        if (IndexRecords.mayHaveStaleEntries(table, index)) {
            // An updated row may have its entry where its expression once put it.
            long plain =
                    table.columnsOf(index).stream().takeWhile(each -> !each.isHidden()).count();
            if (plain < index.columnIds().size()) {
                return new IndexOrder(
                        columns.stream().limit(plain).toList(), 0, false, conjuncts, isGiven);
            }
        }
        if (!index.primary()) {
            columns = new ArrayList<>(columns);
            columns.addAll(columnsOf(table.primary()));
        }
        return new IndexOrder(
                columns,
                index.unique() && !index.isOutdated() ? index.columnIds().size() : 0,
                !table.hasHiddenRowId() && !table.primary().isOutdated(),
                conjuncts,
                isGiven);
    }

    /// Stops before an expression that the binder did not supply. An outdated index has none.
    private List<KeyColumn> columnsOf(IndexDescriptor index) {
        return keyColumns.computeIfAbsent(index, this::resolveColumns);
    }

    private List<KeyColumn> resolveColumns(IndexDescriptor index) {
        if (index.isOutdated()) {
            return List.of();
        }
        List<KeyColumn> columns = new ArrayList<>();
        for (int position : table.positionsOf(index)) {
            Expr expr = expressionAt(position);
            if (expr == null) {
                break;
            }
            columns.add(
                    new KeyColumn(
                            expr,
                            table.columns().get(position).notNull(),
                            index.orders().get(columns.size())));
        }
        return columns;
    }

    private @Nullable Expr expressionAt(int position) {
        ColumnDescriptor column = table.columns().get(position);
        return column.isHidden()
                ? expressions.get(position)
                : new Expr.ColumnRef(firstSlot + position, column.type());
    }
}
