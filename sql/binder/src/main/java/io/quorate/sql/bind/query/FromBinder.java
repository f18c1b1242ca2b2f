package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.SavedTids;
import io.quorate.sql.bind.resolve.TableSamples;
import io.quorate.sql.bind.routine.TransitionTables;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.CommonTableDefinition;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.RowLocks;
import io.quorate.sql.bind.scope.RowLocks.Lock;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor.Command;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Binds FROM: the relation it makes and the names it gives.
public final class FromBinder {
    private final Binding binding;
    private final QueryBinder queries;
    private final RowLocks locks;

    public FromBinder(Binding binding, QueryBinder queries) {
        this(binding, queries, RowLocks.none());
    }

    FromBinder(Binding binding, QueryBinder queries, RowLocks locks) {
        this.binding = binding;
        this.queries = queries;
        this.locks = locks;
    }

    /// A piece of FROM.
    ///
    /// @param lateral what it needs of the rows to its left; empty unless it is lateral to them
    /// @param locks the rows that the query block is to lock, by the slots of their keys
    public record Item(
            Rel rel,
            List<Scope.Table> tables,
            List<Scope.Column> columns,
            List<Expr> lateral,
            List<LockTarget> locks) {
        static final Item NOTHING = new Item(Rel.Values.ONE_ROW, List.of(), List.of());

        Item(Rel rel, List<Scope.Table> tables, List<Scope.Column> columns) {
            this(rel, tables, columns, List.of(), List.of());
        }

        public Item withNames(List<Scope.Table> newTables, List<Scope.Column> newColumns) {
            return new Item(rel, newTables, newColumns, lateral, locks);
        }

        private Item withLocks(List<LockTarget> newLocks) {
            return new Item(rel, tables, columns, lateral, newLocks);
        }

        public Scope scope(Scope base) {
            return new Scope(base.closure(), tables, columns, base.commonTables());
        }

        /// For an item of one table.
        public Item withSystemColumn(Scope.Column column) {
            Scope.Table table = tables.getFirst();
            List<Scope.Column> hidden = new ArrayList<>(table.hidden());
            hidden.add(column);
            return withNames(List.of(table.withHidden(hidden)), columns);
        }

        /// Leaves the last columns of a common table out of `*`.
        private Item hiding(int count) {
            List<Scope.Column> shown = columns.subList(0, columns.size() - count);
            Scope.Table table = tables.getFirst();
            return withNames(
                    List.of(
                            table.withNames(table.alias(), null, shown, shown)
                                    .withHidden(columns.subList(shown.size(), columns.size()))),
                    shown);
        }

        /// For the scan of a table: with the rows of the tables below it.
        Item over(TableTree tree) {
            Rel.Scan scan = (Rel.Scan) rel;
            Scope.Table table = tables.getFirst();
            return new Item(
                    new Rel.Scan(tree.root(), scan.alias(), scan.withKey(), List.of(), tree),
                    List.of(table.withHidden(List.of(TableTrees.tableOid(tree, table.alias())))),
                    columns);
        }

        int width() {
            return rel.types().size();
        }
    }

    /// The elements between the commas, from left to right.
    ///
    /// @param first what already stands to their left
    public Item bind(Item first, List<TableExpression> elements, Scope base) {
        Item all = first;
        for (TableExpression element : elements) {
            Item next = element(element, base, all);
            checkNames(all, next, element.position());
            all =
                    all == Item.NOTHING
                            ? next
                            : joined(JoinKind.INNER, all, next, Expr.Constant.TRUE);
        }
        return all;
    }

    /// An element that may see the rows to its left.
    private Item element(TableExpression element, Scope base, Item left) {
        if (left.tables().isEmpty() || !mayBeLateral(element)) {
            return plain(element, base);
        }
        Closure closure = new Closure(left.scope(base), Place.LATERAL);
        Item item = plain(element, Scope.empty(closure, base.commonTables()));
        List<Expr> arguments = closure.arguments();
        boolean lateral =
                arguments.stream()
                        .anyMatch(argument ->
                                Exprs.any(argument, each -> each instanceof Expr.ColumnRef));
        return lateral
                ? new Item(item.rel(), item.tables(), item.columns(), arguments, item.locks())
                : new Item(
                        Rels.substitute(item.rel(), arguments),
                        item.tables(),
                        item.columns(),
                        List.of(),
                        item.locks());
    }

    private static boolean mayBeLateral(TableExpression element) {
        return switch (element) {
            case TableExpression.TableReference table -> false;
            case TableExpression.Subquery subquery -> subquery.lateral();
            case TableExpression.FunctionTable function -> true;
            case TableExpression.Join join ->
                    mayBeLateral(join.left()) || mayBeLateral(join.right());
        };
    }

    private Item plain(TableExpression element, Scope base) {
        Item item =
                switch (element) {
                    case TableExpression.TableReference table -> table(table, base);
                    case TableExpression.Subquery subquery -> subquery(subquery, base);
                    case TableExpression.FunctionTable function ->
                            new FunctionTableBinder(binding, this).bind(function, base);
                    case TableExpression.Join join ->
                            new JoinBinder(binding, this).bind(join, base);
                };
        return RangeTable.recorded(binding, element, item);
    }

    /// The right side of a join.
    Item rightOf(TableExpression element, Scope base, Item left) {
        return element(element, base, left);
    }

    public Item leftOf(TableExpression element, Scope base) {
        return plain(element, base);
    }

    private Item table(TableExpression.TableReference reference, Scope base) {

        QualifiedName name = reference.name();
        CommonTableDefinition common =
                name.qualifier().isEmpty() ? CommonTables.find(base, name, binding) : null;
        if (common != null) {
            TableSamples.refuse(reference);
            return named(common.use(reference.position()), name.last(), reference.alias(), null)
                    .hiding(common.hiddenColumns());
        }
        BoundRel transition = TransitionTables.find(name, binding);
        if (transition != null) {
            TableSamples.refuse(reference);
            return named(transition, name.last(), reference.alias(), null);
        }
        Relation relation = relation(name);
        if (relation instanceof ViewDescriptor || relation instanceof SystemView) {
            TableSamples.refuse(reference);
        }
        binding.needs(Right.SELECT, relation.oid(), 0);
        binding.record(found -> found.relation(reference, relation));
        StoredQuery.Source source = binding.source(BoundSql.id(name));
        TableExpression.TableAlias alias = reference.alias();
        Lock lock =
                locks.of(
                        alias != null
                                ? alias.name().text()
                                : source != null ? source.name() : relation.name());
        if (lock != null && !(relation instanceof SystemView)) {
            binding.needs(Right.UPDATE, relation.oid(), 0);
        }
        Item item =
                RangeTable.restored(
                        binding, reference, relation, current -> item(relation, current, lock));
        return reference.sample() == null ? item : sampled(item, reference.sample(), base);
    }

    private Item sampled(Item table, TableExpression.TableSample sample, Scope base) {
        Expr condition =
                TableSamples.condition(
                        sample,
                        table.tables().getFirst().keySlot(),
                        (argument, type) -> sampleArgument(argument, type, base));
        return new Item(
                new Rel.Filter(table.rel(), condition),
                table.tables(),
                table.columns(),
                table.lateral(),
                table.locks());
    }

    /// Binds it as a subquery, so that all rows get the same value.
    private Expr sampleArgument(Expression written, SqlType type, Scope base) {
        Closure closure = new Closure(base, Place.LATERAL);
        Expr given =
                new ExpressionBinder(
                                binding, Scope.empty(closure, base.commonTables()), Place.SAMPLE)
                        .bind(written);
        Expr value =
                new Coercer(binding)
                        .toOrNull(given, type, CastContext.ASSIGNMENT, written.position());
        if (value == null) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "argument of TABLESAMPLE must be type %s, not type %s"
                            .formatted(type.format(), given.type().format()),
                    written.position());
        }
        Rel query = new Rel.Project(Rel.Values.ONE_ROW, List.of(value));
        List<Expr> arguments = closure.argumentsOf(query);
        return new Expr.Subquery(
                Expr.SubqueryKind.SCALAR,
                query,
                List.of(),
                List.of(),
                arguments,
                type,
                queries.initPlan(query, arguments));
    }

    private Item item(
            Relation relation, TableExpression.TableReference reference, @Nullable Lock lock) {
        Relation exposed =
                relation instanceof TableDescriptor stored ? binding.exposed(stored) : relation;
        return switch (exposed) {
            case ViewDescriptor view -> view(view, reference, lock);
            case TableDescriptor table when table.query() == null ->
                    rows(
                            Target.of(
                                    table,
                                    reference.only() ? null : TableTrees.of(table, false, binding)),
                            reference,
                            lock);
            case TableDescriptor materialized -> {
                if (lock != null && !lock.stored()) {
                    throw Errors.error(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot lock rows in materialized view \"" + materialized.name() + "\"",
                            reference.position());
                }
                yield rows(Target.of(materialized, null), reference, null);
            }
            case SystemView system -> scan(system, reference.alias(), false);
        };
    }

    private Item rows(
            Target target, TableExpression.TableReference reference, @Nullable Lock lock) {
        Item item =
                target.as(reference)
                        .item(this, reference.alias(), lock != null || reference.sample() != null);
        Policies policies = Policies.of(target, binding);
        if (policies != null) {
            Rel visible =
                    policies.secure(
                            item.rel(),
                            lock == null
                                    ? List.of(Command.SELECT)
                                    : List.of(Command.UPDATE, Command.SELECT));
            item = new Item(visible, item.tables(), item.columns());
        }
        return lock == null
                ? item
                : item.withLocks(
                        List.of(lock.on(target.table(), item.tables().getFirst().keySlot())));
    }

    /// The same with what the indexes of the table are about.
    Item withHidden(Item scan) {
        if (!(scan.rel() instanceof Rel.Scan rel)) {
            return scan;
        }
        return new Item(
                new TableExpressions(binding).withHidden(rel), scan.tables(), scan.columns());
    }

    /// A view: its query, under the names that the view gives.
    private Item view(
            ViewDescriptor view, TableExpression.TableReference reference, @Nullable Lock lock) {
        Binding inner = binding.ofView(view, reference.position());
        Query query = (Query) Parser.parseStatement(view.query().sql());
        Derived derived =
                derived(new QueryBinder(inner), query, Scope.empty(new Closure(), List.of()), lock);
        BoundRel bound = derived.rows();
        List<OutputColumn> columns = new ArrayList<>();
        for (int i = 0; i < view.columns().size(); i++) {
            columns.add(
                    new OutputColumn(
                            view.columns().get(i).name(),
                            bound.columns().get(i).type(),
                            view.oid(),
                            i + 1,
                            bound.columns().get(i).declared()));
        }
        TableExpression.TableAlias alias = reference.alias();
        Item item =
                named(
                        new BoundRel(
                                view.isSecurityBarrier() ? fenced(bound.rel()) : bound.rel(),
                                columns),
                        view.name(),
                        alias,
                        alias == null ? view.schema() : null);
        Scope.Table names = item.tables().getFirst();
        return item.withNames(List.of(names.withRowType(rowTypeOf(view, names))), item.columns())
                .withLocks(derived.locks());
    }

    /// The rows of a view that its triggers change. They have NULL in the place of a key.
    Rel rowsToChange(TableDescriptor standIn) {
        ViewDescriptor view =
                (ViewDescriptor)
                        Check.present(
                                binding.context().schema().relation(standIn.oid()),
                                "it is being bound");
        Rel rows =
                view(
                                view,
                                Statements.table(Statements.name(view.schema(), view.name()), null),
                                null)
                        .rel();
        List<Expr> values =
                new ArrayList<>(BoundRel.references(rows).subList(0, view.columns().size()));
        values.add(Expr.Constant.nullOf(SqlType.BYTEA));
        return new Rel.Project(rows, values);
    }

    /// A subquery or view, and the locks that it leaves to the block around it.
    private record Derived(BoundRel rows, List<LockTarget> locks) {}

    /// Unless the query has a limit or a locking clause of its own, its rows carry their keys out. Only
    /// those that pass the outer block's joins, conditions and limit are locked then.
    private static Derived derived(
            QueryBinder binder, Query query, Scope scope, @Nullable Lock lock) {
        BoundRel bound = binder.bind(query, scope, true, lock);
        Rel top = bound.rel() instanceof Rel.Project visible ? visible.input() : bound.rel();
        return query.locking().isEmpty() && top instanceof Rel.LockRows locking && lock != null
                ? new Derived(new BoundRel(locking.input(), bound.columns()), locking.targets())
                : new Derived(bound, List.of());
    }

    /// No condition moves below an OFFSET, so none can see, and show in an error, a row that the view hides.
    private static Rel fenced(Rel rel) {
        return new Rel.Limit(rel, null, new Expr.Constant(0L, SqlType.INT8));
    }

    /// 42P01 where it does not exist.
    public Relation relation(QualifiedName name) {
        Relation relation = lookUp(name);
        binding.names(relation);
        return relation;
    }

    private Relation lookUp(QualifiedName name) {
        StoredQuery.Source source = binding.source(BoundSql.id(name));
        if (source != null) {
            return Sources.relation(source, binding.context().schema());
        }
        binding.context().schema().refuseOtherDatabase(name.parts());
        List<String> qualifier = name.qualifier();
        String schema = qualifier.isEmpty() ? null : qualifier.getLast();
        Relation relation =
                binding.context()
                        .schema()
                        .find(schema, name.last(), binding.context().searchPath());
        if (relation == null) {
            SequenceDescriptor sequence =
                    binding.context()
                            .schema()
                            .findSequence(schema, name.last(), binding.context().searchPath());
            if (sequence != null) {
                return sequence.asRelation();
            }
            throw Errors.error(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + String.join(".", name.parts()) + "\" does not exist",
                    name.position());
        }
        return relation;
    }

    Item scan(Relation relation, TableExpression.@Nullable TableAlias alias, boolean withKey) {
        List<OutputColumn> columns = new ArrayList<>();
        List<? extends RelationColumn> visible =
                relation instanceof TableDescriptor each
                        ? each.visibleColumns()
                        : relation.columns();
        for (RelationColumn column : visible) {
            columns.add(
                    new OutputColumn(
                            column.name(),
                            column.type(),
                            relation.oid(),
                            column instanceof ColumnDescriptor described
                                    ? described.id()
                                    : columns.size() + 1,
                            DeclaredType.of(column, binding.context().schema())));
        }
        TableDescriptor table = relation instanceof TableDescriptor itself ? itself : null;
        boolean keyed = withKey && table != null;
        String name = alias == null ? relation.name() : alias.name().text();
        Rel rel = new Rel.Scan(relation, name, keyed);
        Item item =
                named(
                        new BoundRel(rel, columns),
                        relation.name(),
                        alias,
                        alias == null ? relation.schema() : null,
                        table,
                        keyed ? relation.columns().size() : -1);
        List<Scope.Column> hidden = SystemColumns.of(relation, name, binding.context().schema());
        return new Item(
                item.rel(),
                item.tables().stream()
                        .map(each -> each.withHidden(hidden).withRowType(rowTypeOf(relation, each)))
                        .toList(),
                item.columns());
    }

    /// The type of a relation's whole row. It is `record` for a temporary relation, and for a view to whose columns an
    /// older release gave other types.
    private SqlType rowTypeOf(Relation relation, Scope.Table names) {
        TypeDescriptor.CompositeType row = binding.context().schema().rowTypeOf(relation);
        if (row == null) {
            return SqlType.RECORD;
        }
        for (int i = 0; i < row.fields().size(); i++) {
            if (!row.fields().get(i).type().sameTypeAs(names.row().get(i).expr().type())) {
                return SqlType.RECORD;
            }
        }
        return row.type();
    }

    /// Rows under the names of a relation, whose columns are computed from them.
    ///
    /// @param keyed the table whose keys follow its columns in the rows, so that they can be locked; else null
    Item named(
            Rel rel,
            Relation relation,
            List<Target.Seen> seen,
            TableExpression.@Nullable TableAlias alias,
            @Nullable TableDescriptor keyed) {
        int keySlot = keyed == null ? -1 : keyed.columns().size();
        List<OutputColumn> outputs = new ArrayList<>();
        for (Target.Seen column : seen) {
            outputs.add(
                    new OutputColumn(
                            column.name(),
                            column.value().type(),
                            relation.oid(),
                            outputs.size() + 1,
                            column.declared()));
        }
        Item item =
                named(
                        new BoundRel(rel, outputs),
                        relation.name(),
                        alias,
                        alias == null ? relation.schema() : null,
                        null,
                        keySlot);
        // The names stand for slots of the view's row; there is only the table's.
        UnaryOperator<Expr> computed =
                expr -> expr instanceof Expr.ColumnRef slot ? seen.get(slot.slot()).value() : expr;
        Scope.Table table = item.tables().getFirst();
        List<Scope.Column> columns =
                table.columns().stream().map(column -> column.mapped(computed)).toList();
        return new Item(
                rel,
                List.of(
                        new Scope.Table(table.alias(), table.schema(), columns, keyed, keySlot)
                                .withRowType(rowTypeOf(relation, table))),
                columns);
    }

    private Item subquery(TableExpression.Subquery subquery, Scope base) {
        TableExpression.TableAlias alias = subquery.alias();
        Derived derived =
                derived(
                        queries,
                        subquery.query(),
                        base,
                        locks.of(alias == null ? "" : alias.name().text()));
        return named(derived.rows(), "", alias, null).withLocks(derived.locks());
    }

    Item named(
            BoundRel rel,
            String defaultName,
            TableExpression.@Nullable TableAlias alias,
            @Nullable String schema) {
        return named(rel, defaultName, alias, schema, null, -1);
    }

    private Item named(
            BoundRel rel,
            String defaultName,
            TableExpression.@Nullable TableAlias alias,
            @Nullable String schema,
            @Nullable TableDescriptor table,
            int keySlot) {
        String name = alias == null ? defaultName : alias.name().text();
        List<Name> renamed = alias == null ? List.of() : alias.columns();
        if (renamed.size() > rel.columns().size()) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "table \""
                            + name
                            + "\" has "
                            + rel.columns().size()
                            + " columns available but "
                            + renamed.size()
                            + " columns specified",
                    renamed.getFirst().position());
        }
        List<Scope.Column> columns = new ArrayList<>();
        for (int i = 0; i < rel.columns().size(); i++) {
            OutputColumn column = rel.columns().get(i);
            columns.add(
                    new Scope.Column(
                            i < renamed.size() ? renamed.get(i).text() : column.name(),
                            SavedTids.column(i, column, binding),
                            column.tableOid(),
                            column.columnNumber(),
                            name.isEmpty() ? null : name,
                            null,
                            column.declared().ofColumn()));
        }
        List<Scope.Table> tables =
                name.isEmpty()
                        ? List.of()
                        : List.of(new Scope.Table(name, schema, columns, table, keySlot));
        return new Item(rel.rel(), tables, columns);
    }

    /// The left item followed by the right one, which may be lateral to it.
    public Item joined(JoinKind kind, Item left, Item right, Expr condition) {
        return joined(kind, left, right, condition, false);
    }

    /// As [#joined], for a join that is written with JOIN.
    Item explicitlyJoined(JoinKind kind, Item left, Item right, Expr condition) {
        return joined(kind, left, right, condition, true);
    }

    private Item joined(JoinKind kind, Item left, Item right, Expr condition, boolean isExplicit) {
        Rel rel =
                right.lateral().isEmpty()
                        ? new Rel.Join(kind, left.rel(), right.rel(), condition, isExplicit)
                        : new Rel.Lateral(
                                kind, left.rel(), right.rel(), right.lateral(), condition);
        Item shifted = shifted(right, left.width());
        List<Scope.Table> tables = new ArrayList<>(left.tables());
        if (kind == JoinKind.RIGHT || kind == JoinKind.FULL) {
            tables.replaceAll(Scope.Table::optional);
        }
        boolean optional = kind == JoinKind.LEFT || kind == JoinKind.FULL;
        for (Scope.Table table : shifted.tables()) {
            tables.add(optional ? table.optional() : table);
        }
        List<Scope.Column> columns = new ArrayList<>(left.columns());
        columns.addAll(shifted.columns());
        List<LockTarget> targets = new ArrayList<>(left.locks());
        targets.addAll(shifted.locks());
        return new Item(rel, tables, columns, List.of(), targets);
    }

    /// The names of an item whose row begins at a slot further right.
    static Item shifted(Item item, int by) {
        return new Item(
                item.rel(),
                item.tables().stream()
                        .map(table -> table.mapped(expr -> Exprs.shift(expr, by), by))
                        .toList(),
                item.columns().stream()
                        .map(column -> column.mapped(expr -> Exprs.shift(expr, by)))
                        .toList(),
                item.lateral(),
                item.locks().stream().map(lock -> lock.withKeySlot(lock.keySlot() + by)).toList());
    }

    static void checkNames(Item left, Item right, int position) {
        for (Scope.Table one : left.tables()) {
            for (Scope.Table other : right.tables()) {
                boolean sameSchema =
                        one.schema() == null
                                || other.schema() == null
                                || one.schema().equals(other.schema());
                if (one.alias().equals(other.alias()) && sameSchema) {
                    throw Errors.error(
                            ErrorCode.DUPLICATE_ALIAS,
                            "table name \"" + one.alias() + "\" specified more than once",
                            position);
                }
            }
        }
    }
}
