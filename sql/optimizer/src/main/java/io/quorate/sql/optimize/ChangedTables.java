package io.quorate.sql.optimize;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.BoundTable;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.optimize.tree.TreeExpansion;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.PlanNode.ChangedTable;
import io.quorate.sql.plan.ReferencedPartitions;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// Plans what constraints ask of a change.
final class ChangedTables {
    private final ScalarCompiler compiler;
    private final ScalarCompiler.SubqueryPlanner queries;
    private final Map<Long, ChangedTable> planned = new LinkedHashMap<>();

    /// Those that foreign keys may lead to, by oid.
    private final Map<Long, BoundTable> bound = new HashMap<>();

    private final Deque<Runnable> unfilled = new ArrayDeque<>();

    // Partitions share these. Looked up by key only.
    private final Map<Rel, PlanNode> searches = new IdentityHashMap<>(0);
    private final Map<Long, ReferencedPartitions> referencedIndexes = new HashMap<>();

    private final TreeExpansion trees;

    ChangedTables(
            ScalarCompiler compiler, ScalarCompiler.SubqueryPlanner queries, TreeExpansion trees) {
        this.compiler = compiler;
        this.queries = queries;
        this.trees = trees;
    }

    /// The first of the tables.
    ///
    /// @param members chooses those of its tree that the statement may write to
    ChangedTable plan(
            List<BoundTable> reached, Function<TableTree, TreeExpansion.Targets> members) {
        BoundTable first = reached.getFirst();
        reached.stream()
                .skip(first.members() == null ? 0 : 1)
                .forEach(each -> bound.put(each.table().oid(), each));
        ChangedTable target = first.members() == null ? of(first.table()) : plan(first, members);
        while (!unfilled.isEmpty()) {
            Cancellation.step();
            unfilled.remove().run();
        }
        return target;
    }

    private ChangedTable of(TableDescriptor table) {
        return planned.computeIfAbsent(
                table.oid(),
                oid ->
                        plan(
                                Check.present(bound.get(oid), "a table that was reached"),
                                trees::allOf));
    }

    private ChangedTable plan(BoundTable table, Function<TableTree, TreeExpansion.Targets> chosen) {
        BoundTable.Members below = table.members();
        PlanNode.Members members = null;
        if (below != null) {
            Map<Integer, ChangedTable> tables = new TreeMap<>();
            TreeExpansion.Targets targets = chosen.apply(below.tree());
            targets.possible().stream()
                    .forEach(
                            number -> tables.put(number, plan(below.tables().get(number), chosen)));
            Set<Integer> onDemand = new HashSet<>(tables.keySet());
            onDemand.removeIf(targets.expected()::get);
            members =
                    new PlanNode.Members(
                            below.tree(),
                            compiler.compileAll(below.tree().keys()),
                            tables,
                            onDemand);
        }
        ChangedTable changed =
                new ChangedTable(
                        new TableRows(table.table()),
                        generated(table.table(), table.generated(), compiler),
                        checks(table.checks(), compiler),
                        checks(table.viewChecks(), compiler),
                        new TableKeys(
                                table.table(),
                                members == null
                                        ? null
                                        : members.tables().values().stream()
                                                .map(ChangedTable::keys)
                                                .toList()),
                        members);
        unfilled.add(() -> fill(table, changed));
        return changed;
    }

    static List<PlanNode.GeneratedColumn> generated(
            TableDescriptor table, List<Assignment> columns, ScalarCompiler compiler) {
        List<PlanNode.GeneratedColumn> compiled = new ArrayList<>();
        for (Assignment each : columns) {
            Expr value = guarded(each, table, columns);
            compiled.add(
                    new PlanNode.GeneratedColumn(
                            each.position(),
                            table.columns().get(each.position()).isHidden(),
                            compiler.compile(value),
                            inputsOf(table.columns().get(each.position()), value, table)));
        }
        return compiled;
    }

    /// Lists the positions of the columns that a generated column reads. Those of a visible one
    /// follow from its text, since inlining drops the arguments that a function ignores.
    private static List<Integer> inputsOf(
            ColumnDescriptor column, Expr value, TableDescriptor table) {
        BitSet inputs = new BitSet();
        inputs.or(Exprs.slots(value));
        String sql = column.expressionSql();
        if (!column.isHidden() && References.namesRoutine(sql)) {
            Expression text = Parser.parseExpression(Objects.requireNonNull(sql));
            for (String name : Trees.columnNames(text)) {
                ColumnDescriptor input = table.column(name);
                if (input != null) {
                    inputs.set(table.positionOf(input.id()));
                }
            }
        }
        return inputs.stream().boxed().toList();
    }

    /// Makes the expression of a partial index NULL for the rows outside the index, on which it may fail.
    private static Expr guarded(Assignment generated, TableDescriptor table, List<Assignment> all) {
        ColumnDescriptor column = table.columns().get(generated.position());
        Expr value = generated.value();
        for (IndexDescriptor index : table.secondary()) {
            if (column.isHidden() && index.isPartial() && index.columnIds().contains(column.id())) {
                int position = table.positionOf(index.predicateId());
                Expr predicate =
                        all.stream()
                                .filter(each -> each.position() == position)
                                .findFirst()
                                .orElseThrow()
                                .value();
                return new Expr.Case(
                        List.of(predicate, value, new Expr.Constant(null, value.type())),
                        value.type());
            }
        }
        return value;
    }

    static List<PlanNode.NamedCheck> checks(List<BoundCheck> checks, ScalarCompiler compiler) {
        List<PlanNode.NamedCheck> compiled = new ArrayList<>();
        for (BoundCheck check : checks) {
            compiled.add(
                    new PlanNode.NamedCheck(
                            check.kind(), check.name(), compiler.compile(check.condition())));
        }
        return compiled;
    }

    private void fill(BoundTable bound, ChangedTable table) {
        List<TableKeys.Reference> references = new ArrayList<>();
        for (BoundTable.Reference reference : bound.references()) {
            references.add(reference(bound.table(), reference));
        }
        List<TableKeys.Dependent> dependents = new ArrayList<>();
        for (BoundTable.Dependent dependent : bound.dependents()) {
            dependents.add(dependent(bound.table(), dependent));
        }
        table.keys().fill(references, dependents);
    }

    private TableKeys.Reference reference(TableDescriptor table, BoundTable.Reference reference) {
        ForeignKeyDescriptor key = reference.key();
        TableDescriptor referenced = reference.referenced();
        IndexDescriptor index = indexOf(key, referenced);
        int[] positions = new int[index.columnIds().size()];
        List<Coercion> coercions = new ArrayList<>();
        for (int i = 0; i < positions.length; i++) {
            int columnId = index.columnIds().get(i);
            int pair = key.referencedColumnIds().indexOf(columnId);
            positions[i] = table.positionOf(key.columnIds().get(pair));
            // Without the modifier, which would round or cut a value into another key.
            SqlType keyType = typeAt(referenced, referenced.positionOf(columnId)).withTypmod(-1);
            coercions.add(coercion(typeAt(table, positions[i]), keyType));
        }
        TableTree tree = reference.partitions();
        ReferencedPartitions partitions =
                tree == null
                        ? null
                        : referencedIndexes.computeIfAbsent(
                                index.oid(),
                                _ -> {
                                    trees.allOf(tree);
                                    return new ReferencedPartitions(tree, index);
                                });
        return new TableKeys.Reference(
                key, new TableRows(referenced), index, positions, coercions, partitions);
    }

    private TableKeys.Dependent dependent(
            TableDescriptor referenced, BoundTable.Dependent dependent) {
        ForeignKeyDescriptor key = dependent.key();
        TableDescriptor table = dependent.table();
        int[] from = new int[key.columnIds().size()];
        int[] to = new int[from.length];
        List<Coercion> coercions = new ArrayList<>();
        for (int i = 0; i < from.length; i++) {
            from[i] = referenced.positionOf(key.referencedColumnIds().get(i));
            to[i] = table.positionOf(key.columnIds().get(i));
            coercions.add(coercion(typeAt(referenced, from[i]), typeAt(table, to[i])));
        }
        return new TableKeys.Dependent(
                key,
                of(table),
                reference(table, new BoundTable.Reference(key, referenced, null)),
                from,
                to,
                coercions,
                searches.computeIfAbsent(dependent.rows(), queries::plan),
                compiler.compileAll(dependent.defaults()),
                compiler.compileAll(dependent.domainChecks()));
    }

    private static IndexDescriptor indexOf(ForeignKeyDescriptor key, TableDescriptor referenced) {
        return Check.present(
                referenced.index(key.referencedIndex()), "a foreign key refers to an index");
    }

    private static SqlType typeAt(TableDescriptor table, int position) {
        return table.columns().get(position).type();
    }

    private static Coercion coercion(SqlType from, SqlType to) {
        return Check.present(
                Casts.find(from, to, CastContext.ASSIGNMENT),
                "the columns of a foreign key have comparable types");
    }
}
