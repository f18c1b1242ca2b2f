package io.quorate.sql.algebra;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import io.quorate.txn.api.WaitPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A relation: rows with as many values as [#types]. Immutable.
public sealed interface Rel {
    List<SqlType> types();

    List<Rel> inputs();

    /// @param inputs as many as [#inputs] has, with the same types
    Rel withInputs(List<Rel> inputs);

    /// The relation with each expression of its own (not of its inputs) replaced.
    Rel mapExpressions(UnaryOperator<Expr> mapping);

    /// A relation without inputs.
    sealed interface Leaf extends Rel {
        @Override
        default List<Rel> inputs() {
            return List.of();
        }

        @Override
        default Rel withInputs(List<Rel> inputs) {
            Check.that(inputs.isEmpty(), "a leaf has no inputs");
            return this;
        }
    }

    /// The rows of a table or system view.
    ///
    /// @param alias the name it goes by in the query
    /// @param withKey whether the key of the row (a `ByteSlice`, typed bytea) follows the columns
    /// @param hidden what the table's hidden columns are, for conditions that an index of theirs fulfils;
    ///     the rows have NULL there
    /// @param tree null for the relation's own rows. Otherwise the planner replaces the scan with those of the members.
    ///     With INHERITS the slot of the key is always there, and has at least the member's prefix
    /// @param partition null unless it is one of the scans that have replaced that of a partitioned table
    record Scan(
            Relation relation,
            String alias,
            boolean withKey,
            List<BoundStatement.Assignment> hidden,
            @Nullable TableTree tree,
            @Nullable PartitionOf partition)
            implements Leaf {
        public Scan(
                Relation relation,
                String alias,
                boolean withKey,
                List<BoundStatement.Assignment> hidden,
                @Nullable TableTree tree) {
            this(relation, alias, withKey, hidden, tree, null);
        }

        public Scan(
                Relation relation,
                String alias,
                boolean withKey,
                List<BoundStatement.Assignment> hidden) {
            this(relation, alias, withKey, hidden, null);
        }

        public Scan(Relation relation, String alias, boolean withKey) {
            this(relation, alias, withKey, List.of());
        }

        @Override
        public List<SqlType> types() {
            List<SqlType> types = new ArrayList<>();
            for (RelationColumn column : relation.columns()) {
                types.add(column.type());
            }
            if (withKey || (tree != null && !tree.isPartitioned())) {
                types.add(SqlType.BYTEA);
            }
            return types;
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// The place of a scanned partition in its table.
    ///
    /// @param scanned how many of the table's partitions are scanned together
    record PartitionOf(TableTree tree, TableTree.Member member, int scanned) {}

    /// The rows of a table that its row-level security policies show. Unlike a [Filter], the condition stays with the scan,
    /// and nothing else is evaluated for a row until it holds.
    record SecuredScan(Scan scan, Expr condition) implements Rel {
        @Override
        public List<SqlType> types() {
            return scan.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(scan);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new SecuredScan((Scan) inputs.getFirst(), condition);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new SecuredScan(scan, mapping.apply(condition));
        }
    }

    /// @param rows without an input row below them
    record Values(List<SqlType> types, List<List<Expr>> rows) implements Leaf {
        /// One row without columns: the FROM of a query without FROM.
        public static final Values ONE_ROW = new Values(List.of(), List.of(List.of()));

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Values(types, mapCells(mapping));
        }

        /// Maps the rows cell by cell. A cell that is the very expression above it, as a column's default is, shares that
        /// one's result, unless it has a subquery: those are planned and cached by their identity.
        @SuppressWarnings("ReferenceEquality")
        public <T> List<List<T>> mapCells(Function<Expr, T> mapping) {
            List<List<T>> mapped = new ArrayList<>(rows.size());
            List<Expr> above = List.of();
            for (List<Expr> row : rows) {
                Cancellation.step();
                List<T> cells = new ArrayList<>(row.size());
                for (int i = 0; i < row.size(); i++) {
                    Expr cell = row.get(i);
                    boolean isShared =
                            i < above.size()
                                    && cell == above.get(i)
                                    && !Exprs.containsSubquery(cell);
                    cells.add(isShared ? mapped.getLast().get(i) : mapping.apply(cell));
                }
                mapped.add(cells);
                above = row;
            }
            return mapped;
        }
    }

    record Project(Rel input, List<Expr> expressions) implements Rel {
        @Override
        public List<SqlType> types() {
            return expressions.stream().map(Expr::type).toList();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Project(inputs.getFirst(), expressions);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Project(input, expressions.stream().map(mapping).toList());
        }
    }

    /// A projection in which some expressions are sets: each row gives as many as its longest set, the
    /// shorter ones filled up with NULL.
    ///
    /// @param expressions a set is a [Expr.Call] whose callee returns one, at the top only
    record ProjectSet(Rel input, List<Expr> expressions) implements Rel {
        @Override
        public List<SqlType> types() {
            return expressions.stream().map(Expr::type).toList();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new ProjectSet(inputs.getFirst(), expressions);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new ProjectSet(input, expressions.stream().map(mapping).toList());
        }
    }

    record Filter(Rel input, Expr condition) implements Rel {
        @Override
        public List<SqlType> types() {
            return input.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Filter(inputs.getFirst(), condition);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Filter(input, mapping.apply(condition));
        }
    }

    /// @param condition over the left row followed by the right one; TRUE for a cross join
    /// @param isExplicit whether it is written with JOIN, so that `join_collapse_limit` applies to it
    record Join(JoinKind kind, Rel left, Rel right, Expr condition, boolean isExplicit)
            implements Rel {
        public Join(JoinKind kind, Rel left, Rel right, Expr condition) {
            this(kind, left, right, condition, false);
        }

        @Override
        public List<SqlType> types() {
            return joinedTypes(kind, left, right);
        }

        @Override
        public List<Rel> inputs() {
            return List.of(left, right);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Join(kind, inputs.get(0), inputs.get(1), condition, isExplicit);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Join(kind, left, right, mapping.apply(condition), isExplicit);
        }
    }

    enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL,
        /// The left rows that have a match; only the left columns.
        SEMI,
        /// The left rows that have none.
        ANTI
    }

    /// A join whose right side is computed anew for each left row.
    ///
    /// @param right over its own rows and the arguments, seen as [Expr.Correlated]
    /// @param arguments over the left row
    /// @param condition as in [Join]
    record Lateral(JoinKind kind, Rel left, Rel right, List<Expr> arguments, Expr condition)
            implements Rel {
        @Override
        public List<SqlType> types() {
            return joinedTypes(kind, left, right);
        }

        @Override
        public List<Rel> inputs() {
            return List.of(left);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Lateral(kind, inputs.getFirst(), right, arguments, condition);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Lateral(
                    kind,
                    left,
                    right,
                    arguments.stream().map(mapping).toList(),
                    mapping.apply(condition));
        }
    }

    /// The groups of the input, one row each: the group's values, then the aggregates', then what
    /// [GroupingSets] answers. Without groups there is one row, whatever the input.
    record Aggregate(Rel input, List<Expr> groups, List<AggregateCall> calls, GroupingSets sets)
            implements Rel {
        public Aggregate(Rel input, List<Expr> groups, List<AggregateCall> calls) {
            this(input, groups, calls, GroupingSets.plain(groups.size()));
        }

        @Override
        public List<SqlType> types() {
            List<SqlType> types = new ArrayList<>();
            groups.forEach(group -> types.add(group.type()));
            calls.forEach(call -> types.add(call.type()));
            sets.questions().forEach(question -> types.add(SqlType.INT4));
            return types;
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Aggregate(inputs.getFirst(), groups, calls, sets);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Aggregate(
                    input,
                    groups.stream().map(mapping).toList(),
                    calls.stream()
                            .map(call -> call.withChildren(mapped(call.children(), mapping)))
                            .toList(),
                    sets);
        }
    }

    /// The input's rows, each followed by what the calls make of it and the rows around it: those with
    /// the same values of `partition`, in the order of `order`.
    record Window(
            Rel input,
            List<Expr> partition,
            List<AggregateCall.Order> order,
            List<WindowCall> calls)
            implements Rel {
        @Override
        public List<SqlType> types() {
            List<SqlType> types = new ArrayList<>(input.types());
            calls.forEach(call -> types.add(call.type()));
            return types;
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Window(inputs.getFirst(), partition, order, calls);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            List<Expr> keys = order.stream().map(AggregateCall.Order::key).toList();
            return new Window(
                    input,
                    mapped(partition, mapping),
                    AggregateCall.Order.withKeys(order, mapped(keys, mapping)),
                    calls.stream()
                            .map(call -> call.withChildren(mapped(call.children(), mapping)))
                            .toList());
        }
    }

    record Sort(Rel input, List<SortKey> keys) implements Rel {
        @Override
        public List<SqlType> types() {
            return input.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Sort(inputs.getFirst(), keys);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// @param limit of type int8, without an input row; null for none
    /// @param offset as `limit`
    record Limit(Rel input, @Nullable Expr limit, @Nullable Expr offset) implements Rel {
        @Override
        public List<SqlType> types() {
            return input.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Limit(inputs.getFirst(), limit, offset);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new Limit(
                    input,
                    limit == null ? null : mapping.apply(limit),
                    offset == null ? null : mapping.apply(offset));
        }
    }

    /// One row for each combination of values in `slots`: the first one.
    record Distinct(Rel input, List<Integer> slots) implements Rel {
        @Override
        public List<SqlType> types() {
            return input.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Distinct(inputs.getFirst(), slots);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// The columns of both sides have the same types, but for modifiers: where those differ there is none.
    record SetOperation(SetKind kind, boolean all, Rel left, Rel right) implements Rel {
        @Override
        public List<SqlType> types() {
            List<SqlType> types = new ArrayList<>(left.types());
            List<SqlType> others = right.types();
            for (int i = 0; i < types.size(); i++) {
                if (types.get(i).typmod() != others.get(i).typmod()) {
                    types.set(i, types.get(i).withTypmod(-1));
                }
            }
            return types;
        }

        @Override
        public List<Rel> inputs() {
            return List.of(left, right);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new SetOperation(kind, all, inputs.get(0), inputs.get(1));
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    enum SetKind {
        UNION,
        INTERSECT,
        EXCEPT
    }

    /// Functions in FROM, side by side.
    ///
    /// @param calls a function that returns no set gives one row
    /// @param ordinality whether the row's number follows, as int8
    record TableFunction(String alias, List<Expr> calls, boolean ordinality) implements Leaf {
        @Override
        public List<SqlType> types() {
            List<SqlType> types = new ArrayList<>();
            calls.forEach(call -> types.add(call.type()));
            if (ordinality) {
                types.add(SqlType.INT8);
            }
            return types;
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return new TableFunction(alias, calls.stream().map(mapping).toList(), ordinality);
        }
    }

    /// Common tables, each computed at most once for this relation, and what is made of them.
    record With(List<CommonTable> tables, Rel body) implements Rel {
        @Override
        public List<SqlType> types() {
            return body.types();
        }

        @Override
        public List<Rel> inputs() {
            List<Rel> inputs = new ArrayList<>();
            tables.forEach(table -> inputs.add(table.rel()));
            inputs.add(body);
            return inputs;
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            List<CommonTable> newTables = new ArrayList<>();
            for (CommonTable table : tables) {
                newTables.add(
                        new CommonTable(table.id(), table.name(), inputs.get(newTables.size())));
            }
            return new With(newTables, inputs.getLast());
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// @param id unique in the statement
    record CommonTable(int id, String name, Rel rel) {}

    /// The rows of a common table, or within [Recursive] those of the last step.
    record CommonScan(int id, String name, List<SqlType> types) implements Leaf {
        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// `base UNION [ALL] step`, where the step sees the rows that the step before it gave as
    /// [CommonScan] with this id, until there are none.
    ///
    /// @param locales by which UNION tells the values of the leading columns apart
    record Recursive(
            int id, String name, boolean all, Rel base, Rel step, List<ValueLocales> locales)
            implements Rel {
        @Override
        public List<SqlType> types() {
            return base.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(base, step);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new Recursive(id, name, all, inputs.get(0), inputs.get(1), locales);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// A statement in WITH that changes rows: what it returns. It is carried out once, read or not, and
    /// nothing else in the statement sees what it wrote.
    record Change(BoundStatement statement) implements Leaf {
        @Override
        public List<SqlType> types() {
            return statement.columns().stream().map(OutputColumn::type).toList();
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// Locks table rows as they pass.
    ///
    /// @param recheck null until [Rechecks] has built it, and where it cannot. Rewrites leave it alone
    record LockRows(Rel input, List<LockTarget> targets, @Nullable Recheck recheck) implements Rel {
        public LockRows(Rel input, List<LockTarget> targets) {
            this(input, targets, null);
        }

        @Override
        public List<SqlType> types() {
            return input.types();
        }

        @Override
        public List<Rel> inputs() {
            return List.of(input);
        }

        @Override
        public Rel withInputs(List<Rel> inputs) {
            return new LockRows(inputs.getFirst(), targets, recheck);
        }

        @Override
        public Rel mapExpressions(UnaryOperator<Expr> mapping) {
            return this;
        }
    }

    /// Computes a row again from the newest versions of the table rows that it locks. Its expressions stand over the outdated
    /// row, followed by the columns and key of each of `tables`.
    ///
    /// @param tables those of the locked rows, in the order of their locks
    /// @param conditions must all hold, and are evaluated in turn
    /// @param values the new row
    /// @param mayReplaceRestart false if the statement must run again instead, where it can: see [RowPicking]
    record Recheck(
            List<Scan> tables,
            List<Expr> conditions,
            List<Expr> values,
            boolean mayReplaceRestart) {
        public Recheck mapExpressions(UnaryOperator<Expr> mapping) {
            return new Recheck(
                    tables,
                    mapped(conditions, mapping),
                    mapped(values, mapping),
                    mayReplaceRestart);
        }

        /// Adds conditions over the new row.
        public Recheck and(List<Expr> more) {
            List<Expr> all = new ArrayList<>(conditions);
            more.forEach(each -> all.add(Exprs.replaceColumns(each, values)));
            return new Recheck(tables, all, values, mayReplaceRestart);
        }
    }

    /// @param keySlot where the row's key stands; NULL where an outer join found no row
    record LockTarget(TableDescriptor table, int keySlot, RowLock mode, WaitPolicy waitPolicy) {
        public LockTarget withKeySlot(int slot) {
            return new LockTarget(table, slot, mode, waitPolicy);
        }
    }

    private static List<SqlType> joinedTypes(JoinKind kind, Rel left, Rel right) {
        return switch (kind) {
            case SEMI, ANTI -> left.types();
            case INNER, LEFT, RIGHT, FULL -> {
                List<SqlType> types = new ArrayList<>(left.types());
                types.addAll(right.types());
                yield types;
            }
        };
    }

    private static List<Expr> mapped(List<Expr> expressions, UnaryOperator<Expr> mapping) {
        return expressions.stream().map(mapping).toList();
    }
}
