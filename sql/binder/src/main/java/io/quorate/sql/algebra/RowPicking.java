package io.quorate.sql.algebra;

import io.quorate.sql.function.Volatility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out whether a query picks its rows by comparing them with others: through a LIMIT, an aggregate, a window function or
/// DISTINCT ON, or through a routine that may have one of those inside.
///
/// A recheck would be wrong for such a query. `WHERE id = (SELECT id FROM job WHERE state = 'new' LIMIT 1)` still holds for a job
/// that another transaction has just taken, because the subquery keeps its snapshot. An aggregate that no condition reads picks
/// nothing. Neither does a routine that the recheck calls again, since it then sees the other transaction. Nor does a query that
/// reads none of the locked tables, since no change of a locked row affects its result.
final class RowPicking {
    /// The queries of the common tables in scope, by id.
    private final Map<Integer, Rel> commonTables;

    /// The conditions that are evaluated again for a changed row. Looked up by identity only.
    private final Set<Expr> rechecked = Collections.newSetFromMap(new IdentityHashMap<>());

    /// The oids of the tables whose rows the statement changes or locks, with their partitions.
    private final Set<Long> lockedTables;

    RowPicking(Set<Long> lockedTables, Map<Integer, Rel> outerTables, List<Expr> rechecked) {
        this.lockedTables = lockedTables;
        commonTables = new HashMap<>(outerTables);
        this.rechecked.addAll(rechecked);
    }

    static boolean occursIn(Rel query, Map<Integer, Rel> outerTables) {
        return new RowPicking(lockedTablesOf(query), outerTables, List.of())
                .picks(query, new BitSet());
    }

    /// Returns the oids of the tables that a query reads with their keys, as it does to change or lock their rows.
    static Set<Long> lockedTablesOf(Rel query) {
        Set<Long> tables = new HashSet<>();
        Rels.walk(
                query,
                rel -> {
                    Rel.Scan scan = scanOf(rel);
                    if (scan != null && scan.withKey()) {
                        tables.addAll(tablesOf(scan));
                    }
                });
        return tables;
    }

    private static Rel.@Nullable Scan scanOf(Rel rel) {
        return switch (rel) {
            case Rel.Scan scan -> scan;
            case Rel.SecuredScan secured -> secured.scan();
            default -> null;
        };
    }

    private static List<Long> tablesOf(Rel.Scan scan) {
        List<Long> tables = new ArrayList<>(List.of(scan.relation().oid()));
        TableTree tree = scan.tree();
        if (tree != null) {
            tree.members().forEach(member -> tables.add(member.table().oid()));
        }
        return tables;
    }

    /// @param tested the columns that conditions read
    boolean picks(Rel rel, BitSet tested) {
        return switch (rel) {
            case Rel.Limit limit ->
                    cutsRows(limit) ? mayReadLocked(rel) : picks(limit.input(), tested);
            case Rel.Aggregate aggregate ->
                    tested.length() > aggregate.groups().size()
                            ? mayReadLocked(rel)
                            : picksThrough(aggregate.groups(), aggregate.input(), tested);
            case Rel.Window window ->
                    tested.length() > window.input().types().size()
                            ? mayReadLocked(rel)
                            : picks(window.input(), tested);
            case Rel.Distinct distinct ->
                    distinct.slots().size() < distinct.types().size()
                            ? mayReadLocked(rel)
                            : picks(distinct.input(), tested);
            case Rel.Project project ->
                    picksThrough(project.expressions(), project.input(), tested);
            case Rel.ProjectSet project ->
                    picksThrough(project.expressions(), project.input(), tested);
            case Rel.Filter(Rel input, Expr condition) ->
                    picks(condition) || picks(input, with(tested, List.of(condition)));
            case Rel.Join(var _, Rel left, Rel right, Expr condition, _) ->
                    picksInJoin(left, right, List.of(condition), tested);
            case Rel.Lateral lateral ->
                    picksInJoin(lateral.left(), lateral.right(), Rels.expressions(lateral), tested);
            case Rel.With with -> {
                with.tables().forEach(table -> commonTables.put(table.id(), table.rel()));
                yield picks(with.body(), tested);
            }
            case Rel.CommonScan scan -> {
                Rel query = commonTables.get(scan.id());
                yield query == null || picks(query, tested);
            }
            case Rel.Recursive recursive -> {
                Rel outer = commonTables.put(recursive.id(), recursive.base());
                BitSet all = allOf(recursive);
                boolean found = picks(recursive.base(), all) || picks(recursive.step(), all);
                commonTables.put(recursive.id(), outer == null ? recursive : outer);
                yield found;
            }
            case Rel.TableFunction _, Rel.Values _ ->
                    Rels.expressions(rel).stream().anyMatch(this::picks);
            case Rel.Change change -> !tested.isEmpty() && picksInChange(change.statement());
            // A policy only hides rows.
            case Rel.Scan _, Rel.SecuredScan _ -> false;
            case Rel.Sort _, Rel.LockRows _, Rel.SetOperation _ ->
                    rel.inputs().stream().anyMatch(input -> picks(input, tested));
        };
    }

    /// Whether the rows of a query may come from a locked table.
    private boolean mayReadLocked(Rel query) {
        Deque<Rel> parts = new ArrayDeque<>();
        Rels.walk(query, parts::add);
        Set<Integer> followed = new HashSet<>();
        for (Rel part = parts.poll(); part != null; part = parts.poll()) {
            if (part instanceof Rel.With with) {
                with.tables().forEach(table -> followed.add(table.id()));
            } else if (part instanceof Rel.Recursive recursive) {
                followed.add(recursive.id());
            } else if (part instanceof Rel.CommonScan scan && followed.add(scan.id())) {
                Rel table = commonTables.get(scan.id());
                if (table == null) {
                    return true;
                }
                Rels.walk(table, parts::add);
            }
            if (mayReadLockedItself(part)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayReadLockedItself(Rel rel) {
        Rel.Scan scan = scanOf(rel);
        if (rel instanceof Rel.Change
                || (scan != null && !Collections.disjoint(tablesOf(scan), lockedTables))) {
            return true;
        }
        // The outer query may have collected the locked rows in an array.
        boolean expandsValues = rel instanceof Rel.TableFunction || rel instanceof Rel.ProjectSet;
        Predicate<Expr> mayRead =
                each ->
                        Exprs.callsItself(each, RowPicking::mayReadTables)
                                || (expandsValues && each instanceof Expr.Correlated);
        return Rels.expressions(rel).stream().anyMatch(expr -> Exprs.any(expr, mayRead));
    }

    /// False for OFFSET 0, which fences a view.
    static boolean cutsRows(Rel.Limit limit) {
        return limit.limit() != null
                || (limit.offset() != null
                        && !(limit.offset() instanceof Expr.Constant offset
                                && offset.value() instanceof Long rows
                                && rows == 0));
    }

    /// A change may return values that it has picked from rows which it does not lock.
    private boolean picksInChange(BoundStatement change) {
        List<Rel> queries = new ArrayList<>();
        change.mapQueries(query -> {
            queries.add(query);
            return query;
        });
        return queries.stream().anyMatch(query -> picks(query, allOf(query)));
    }

    private boolean picksThrough(List<Expr> outputs, Rel input, BitSet tested) {
        List<Expr> read = tested.stream().mapToObj(outputs::get).toList();
        return read.stream().anyMatch(this::picks) || picks(input, with(new BitSet(), read));
    }

    private boolean picksInJoin(Rel left, Rel right, List<Expr> conditions, BitSet tested) {
        BitSet read = with(tested, conditions);
        int width = left.types().size();
        return conditions.stream().anyMatch(this::picks)
                || picks(left, read.get(0, width))
                || picks(right, read.get(width, width + right.types().size()));
    }

    boolean picks(Expr condition) {
        return rechecked.contains(condition)
                ? Exprs.conjuncts(condition).stream()
                        .filter(each ->
                                Exprs.containsSubquery(each)
                                        || (Exprs.isVolatile(each) && callsStableRoutine(each)))
                        .anyMatch(this::picksInValue)
                : picksInValue(condition);
    }

    /// As [#picks(Expr)], for a condition that the change itself evaluates. Only a recheck calls a STABLE routine at a later
    /// snapshot, so here such a routine counts.
    boolean picksInClause(Expr condition) {
        return picks(condition) || callsStableRoutine(condition);
    }

    private static boolean callsStableRoutine(Expr condition) {
        return Exprs.any(
                condition,
                each ->
                        Exprs.callsItself(
                                each,
                                callee ->
                                        callee.runsStatements()
                                                && callee.volatility() == Volatility.STABLE));
    }

    private boolean picksInValue(Expr value) {
        return Exprs.any(
                value,
                each ->
                        Exprs.callsItself(each, RowPicking::mayReadTables)
                                || (each instanceof Expr.Subquery subquery
                                        && picksInSubquery(subquery)));
    }

    private static boolean mayReadTables(Callee callee) {
        return callee.runsStatements() && callee.volatility() != Volatility.IMMUTABLE;
    }

    private boolean picksInSubquery(Expr.Subquery subquery) {
        Rel query = subquery.query();
        if (subquery.kind() != Expr.SubqueryKind.EXISTS) {
            return picks(query, allOf(query));
        }
        return picks(
                query instanceof Rel.Limit limit && limit.offset() == null ? limit.input() : query,
                new BitSet());
    }

    private static BitSet with(BitSet slots, List<Expr> readers) {
        BitSet all = (BitSet) slots.clone();
        readers.forEach(each -> all.or(Exprs.slots(each)));
        return all;
    }

    private static BitSet allOf(Rel rel) {
        BitSet all = new BitSet();
        all.set(0, rel.types().size());
        return all;
    }
}
