package io.quorate.sql.bind.query;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.algebra.TableTree.Branch;
import io.quorate.sql.algebra.TableTree.Member;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Binds a table together with its partitions or inheritors.
public final class TableTrees {
    private static final int TABLE_OID = -998_000;
    private static final int FITS_OID = -998_001;

    private final Schema schema;
    private final TableExpressions expressions;
    private final TableDescriptor root;
    private final boolean hasRole;
    private final List<Member> members = new ArrayList<>();
    private final List<KeyText> keyTexts = new ArrayList<>();
    private final List<CollatedValue> keys = new ArrayList<>();

    /// Of the root's row, by name and type.
    private final Map<List<Object>, Integer> slots = new HashMap<>();

    /// A partition key with the columns that it is bound over.
    private record KeyText(String sql, List<ColumnDescriptor> columns) {}

    private TableTrees(TableDescriptor root, Binding binding) {
        this.schema = binding.context().schema();
        this.expressions = new TableExpressions(binding);
        this.root = root;
        this.hasRole = binding.context().role() != null;
        root.visibleColumns().forEach(column -> slots.put(identity(column), slots.size()));
    }

    /// Null if the table is not partitioned and has no inheritors.
    ///
    /// @param wholeRows whether the root gets hidden columns for those that only inheritors have, as changes need
    public static @Nullable TableTree of(
            TableDescriptor table, boolean wholeRows, Binding binding) {
        if (table.isPartitioned()) {
            return ofPartitioned(table, binding);
        }
        return binding.context().schema().childrenOf(table).isEmpty()
                ? null
                : new TableTrees(table, binding).inheritors(wholeRows);
    }

    public static TableTree ofPartitioned(TableDescriptor table, Binding binding) {
        TableTrees trees = new TableTrees(table, binding);
        Map<Long, IndexDescriptor> indexes = new TreeMap<>();
        table.indexes().stream()
                .filter(IndexDescriptor::isDistinct)
                .forEach(index -> indexes.put(index.oid(), index));
        TableTree.Node top = trees.node(table, indexes);
        return new TableTree(table, top, trees.members, CollatedValue.values(trees.keys));
    }

    private TableTree inheritors(boolean wholeRows) {
        List<ColumnDescriptor> columns = new ArrayList<>(root.columns());
        int nextId = root.nextColumnId();
        for (TableDescriptor table : Hierarchy.tree(root, schema)) {
            for (ColumnDescriptor column : table.visibleColumns()) {
                if (wholeRows && slots.putIfAbsent(identity(column), columns.size()) == null) {
                    columns.add(
                            column.withId(nextId++)
                                    .withNotNull(false)
                                    .withDomain(0)
                                    .withMissing(null)
                                    .withIdentity(ColumnDescriptor.Identity.NONE)
                                    .generated(ColumnDescriptor.Generation.HIDDEN, null));
                }
            }
            member(table, Map.of());
        }
        return new TableTree(
                nextId == root.nextColumnId() ? root : root.withColumns(columns, nextId),
                members.getFirst(),
                members,
                List.of());
    }

    private static List<Object> identity(ColumnDescriptor column) {
        return List.of(column.name(), column.type().oid(), column.type().typmod());
    }

    private Member member(TableDescriptor stored, Map<Long, IndexDescriptor> indexes) {
        TableDescriptor table = stored.withSystemColumns(root.systemColumns());
        List<Integer> own =
                table.columns().stream()
                        .map(column ->
                                column.isSystem()
                                        ? root.positionOf(column.id())
                                        : column.isHidden()
                                                ? -1
                                                : slots.getOrDefault(identity(column), -1))
                        .toList();
        members.add(
                new Member(
                        members.size(),
                        table,
                        own,
                        expressions.withHidden(new Rel.Scan(table, table.name(), false)).hidden(),
                        checksOf(table),
                        indexes));
        return members.getLast();
    }

    /// The system's own statements rely on no constraint, since they may be validating it.
    private List<Expr> checksOf(TableDescriptor table) {
        return table.checks().stream()
                .filter(check ->
                        hasRole
                                && check.validated()
                                && !table.computed().hasUnfitRows()
                                && !UnboundText.isMarked(check.expressionSql()))
                .filter(check ->
                        table.oid() == root.oid()
                                || root.checks().stream()
                                        .noneMatch(shared ->
                                                shared.expressionSql()
                                                        .equals(check.expressionSql())))
                .map(check ->
                        expressions.check(Parser.parseExpression(check.expressionSql()), table))
                .toList();
    }

    private TableTree.Node node(TableDescriptor table, Map<Long, IndexDescriptor> indexes) {
        Cancellation.step();
        Inheritance.Key key = table.inheritance().key();
        if (key == null) {
            return member(table, indexes);
        }
        TableDescriptor row = Collations.asKeyedBy(root, table, schema);
        List<Integer> numbers = key.keys().stream().map(sql -> numberOf(sql, row)).toList();
        List<TableDescriptor> partitions = schema.childrenOf(table);
        List<Bound> bounds = partitions.stream().map(TableTrees::boundOf).toList();
        PartitionMap map =
                CollatedValue.map(key.strategy(), numbers.stream().map(keys::get).toList(), bounds);
        Map<Integer, TableTree.Node> nodes = new TreeMap<>();
        for (int number : map.inOrder(bounds)) {
            Map<Long, IndexDescriptor> copies = new TreeMap<>();
            indexes.forEach((oid, index) -> {
                IndexDescriptor copy = Hierarchy.copyOf(index.oid(), partitions.get(number));
                if (copy != null) {
                    copies.put(oid, copy);
                }
            });
            nodes.put(number, node(partitions.get(number), copies));
        }
        Check.that(nodes.size() == partitions.size(), "the bounds of partitions do not overlap");
        return new Branch(table, numbers, map, List.copyOf(nodes.values()));
    }

    private int numberOf(String sql, TableDescriptor row) {
        KeyText key = new KeyText(sql, row.columns());
        if (!keyTexts.contains(key)) {
            keyTexts.add(key);
            keys.add(expressions.ofPartitionKey(sql, row));
        }
        return keyTexts.indexOf(key);
    }

    private static Bound boundOf(TableDescriptor partition) {
        return Check.present(partition.inheritance().bound(), "a partition has a bound");
    }

    /// What the bounds of a partition and of those above it ask of its rows.
    static List<BoundCheck> boundsOf(
            TableDescriptor table, Schema schema, TableExpressions expressions) {
        List<BoundCheck> checks = new ArrayList<>();
        List<TableDescriptor> lineage = Hierarchy.lineage(table, schema);
        for (int level = 1; level < lineage.size(); level++) {
            TableDescriptor parent = lineage.get(level);
            Inheritance.Key key =
                    Check.present(
                            parent.inheritance().key(), "the parent of a partition has a key");
            TableDescriptor row = Collations.asKeyedBy(table, parent, schema);
            List<CollatedValue> keys =
                    key.keys().stream().map(sql -> expressions.ofPartitionKey(sql, row)).toList();
            List<Expr> values = CollatedValue.values(keys);

            Bound own = boundOf(lineage.get(level - 1));
            List<Bound> bounds =
                    own instanceof Bound.Default
                            ? schema.childrenOf(parent).stream().map(TableTrees::boundOf).toList()
                            : List.of(own);
            PartitionMap map = CollatedValue.map(key.strategy(), keys, bounds);
            int number = bounds.indexOf(own);
            checks.add(
                    new BoundCheck(
                            BoundCheck.Kind.PARTITION,
                            table.name(),
                            call(
                                    FITS_OID,
                                    "satisfies_partition",
                                    SqlType.BOOL,
                                    lineage.get(level - 1),
                                    values,
                                    (_, arguments) ->
                                            map.find(Arrays.copyOf(arguments, values.size()))
                                                    == number)));
        }
        return checks;
    }

    /// The value of `tableoid`, over a row of the tree's scan. A partition follows from the row's values, so it is also
    /// known for a row that is being written.
    static Scope.Column tableOid(TableTree tree, String alias) {
        if (tree.isPartitioned()) {
            return SystemColumns.tableOid(
                    tree.root(),
                    call(
                            TABLE_OID,
                            "tableoid",
                            SqlType.OID,
                            tree.root(),
                            tree.keys(),
                            (_, arguments) ->
                                    tree.route(key -> arguments[key]) instanceof Member member
                                            ? member.table().oid()
                                            : null),
                    alias);
        }
        Expr key = new Expr.ColumnRef(tree.root().columns().size(), SqlType.BYTEA);
        Expr oid =
                call(
                        TABLE_OID,
                        "tableoid",
                        SqlType.OID,
                        tree.root(),
                        List.of(key),
                        (_, arguments) ->
                                arguments[0] instanceof ByteSlice row
                                        ? tree.memberOf(row).table().oid()
                                        : null);
        return new Scope.Column(
                "tableoid",
                new Expr.Case(
                        List.of(new Expr.IsNull(key, true), oid, Expr.Constant.nullOf(SqlType.OID)),
                        SqlType.OID),
                0,
                0,
                alias);
    }

    /// An expression over a row of a scan with inheritors, for a row of the root itself that has no key.
    static Expr inRoot(Expr expr, TableTree tree) {
        Expr prefix = new Expr.Constant(tree.members().getFirst().prefix(), SqlType.BYTEA);
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.ColumnRef column
                                        && column.slot() == tree.root().columns().size()
                                ? prefix
                                : each);
    }

    /// Stable, so that it stays on this node. The table's oid is the last argument, which tells the calls apart.
    private static Expr call(
            int oid,
            String name,
            SqlType type,
            TableDescriptor table,
            List<Expr> values,
            Implementation implementation) {
        List<Expr> arguments = new ArrayList<>(values);
        arguments.add(new Expr.Constant(table.oid(), SqlType.OID));
        return new Expr.Call(
                new Callee(
                        oid,
                        name,
                        null,
                        arguments.stream().map(Expr::type).toList(),
                        type,
                        false,
                        false,
                        Volatility.STABLE,
                        implementation),
                arguments);
    }

    /// A partition whose columns draw from the identities of the tables above it.
    static TableDescriptor withIdentities(TableDescriptor table, Schema schema) {
        if (!table.inheritance().isPartition()) {
            return table;
        }
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        for (TableDescriptor above : Hierarchy.lineage(table, schema)) {
            columns.replaceAll(column -> {
                ColumnDescriptor origin = above.column(column.name());
                return column.expressionSql() == null
                                && origin != null
                                && origin.identity() != ColumnDescriptor.Identity.NONE
                        ? column.withDefault(origin.expressionSql())
                                .withIdentity(ColumnDescriptor.Identity.BY_DEFAULT)
                        : column;
            });
        }
        return columns.equals(table.columns())
                ? table
                : table.withColumns(columns, table.nextColumnId());
    }
}
