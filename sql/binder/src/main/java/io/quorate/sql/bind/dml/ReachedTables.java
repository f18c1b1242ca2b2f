package io.quorate.sql.bind.dml;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundTable;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.TableTrees;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedComparisons;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Schema.Reference;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gathers what constraints ask of a change: those of the table itself, and those of every table that
/// the actions of foreign keys may reach from it.
final class ReachedTables {
    private final Binding binding;
    private final Target target;
    private final Schema schema;
    private final TableExpressions tableExpressions;
    private final Domains domains;
    private final OperatorBinder operators;
    private final Map<Long, BoundTable> reached = new LinkedHashMap<>();
    private final Deque<TableDescriptor> open = new ArrayDeque<>();

    // Each is bound once for all partitions that need it.
    private final Map<Long, TableTree> trees = new HashMap<>();
    private final Map<Long, BoundTable.Dependent> searches = new HashMap<>();
    private final Map<Long, List<Reference>> referring = new HashMap<>();

    private ReachedTables(Binding binding, Target target) {
        this.target = target;
        this.binding = binding;
        this.schema = binding.context().schema();
        this.tableExpressions = new TableExpressions(binding);
        this.domains = new Domains(binding);
        this.operators = new OperatorBinder(binding, new Coercer(binding));
    }

    /// The target first. If it has members, a foreign key that leads back to its table finds another entry.
    ///
    /// @param changesRows whether rows that are there go or change, rather than only new ones come
    static List<BoundTable> from(Binding binding, Target target, boolean changesRows) {
        ReachedTables tables = new ReachedTables(binding, target);
        BoundTable first =
                tables.bind(target.table(), target.tree(), changesRows)
                        .withViewChecks(target.checks());
        if (first.members() == null) {
            tables.reached.put(target.table().oid(), first);
        }
        while (!tables.open.isEmpty()) {
            TableDescriptor next = tables.open.remove();
            if (!tables.reached.containsKey(next.oid())) {
                tables.reached.put(next.oid(), tables.bind(next, tables.partitionsOf(next), true));
            }
        }
        List<BoundTable> all = new ArrayList<>(tables.reached.values());
        if (first.members() != null) {
            all.addFirst(first);
        }
        return all;
    }

    /// Foreign keys reach partitions, but not inheritors.
    private @Nullable TableTree partitionsOf(TableDescriptor table) {
        return table.isPartitioned()
                ? trees.computeIfAbsent(table.oid(), _ -> TableTrees.ofPartitioned(table, binding))
                : null;
    }

    private BoundTable bind(TableDescriptor table, @Nullable TableTree tree, boolean changesRows) {
        if (tree == null) {
            return stored(table, tableExpressions.checksOf(table), changesRows);
        }
        List<BoundTable> members = new ArrayList<>();
        for (TableTree.Member member : tree.members()) {
            Cancellation.step();
            members.add(
                    stored(
                            member.table(),
                            tableExpressions.constraintsOf(member.table()),
                            changesRows));
        }
        return new BoundTable(
                table,
                List.of(),
                tableExpressions.boundsOf(table),
                List.of(),
                List.of(),
                List.of(),
                new BoundTable.Members(tree, members));
    }

    private BoundTable stored(
            TableDescriptor table, List<BoundStatement.BoundCheck> checks, boolean changesRows) {
        List<BoundTable.Reference> references = new ArrayList<>();
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            TableDescriptor referenced = schema.table(key.referencedTable());
            if (referenced != null && table.enforces(key)) {
                references.add(new BoundTable.Reference(key, referenced, partitionsOf(referenced)));
            }
        }
        return new BoundTable(
                table,
                tableExpressions.generatedOf(table),
                checks,
                List.of(),
                references,
                changesRows ? dependentsOf(table) : List.of(),
                null);
    }

    private List<BoundTable.Dependent> dependentsOf(TableDescriptor table) {
        List<BoundTable.Dependent> dependents = new ArrayList<>();
        List<TableDescriptor> lineage = Hierarchy.lineage(table, schema);
        for (int level = 0; level < lineage.size(); level++) {
            TableDescriptor referenced = lineage.get(level);
            for (Reference reference :
                    referring.computeIfAbsent(
                            referenced.oid(), _ -> Hierarchy.ownReferencesTo(referenced, schema))) {
                if (!table.enforces(reference.key())) {
                    continue;
                }
                BoundTable.Dependent search =
                        searches.computeIfAbsent(
                                reference.key().oid(), _ -> dependent(referenced, reference));
                ForeignKeyDescriptor key = reference.key();
                for (int above = level; above > 0; above--) {
                    key = inPartition(key, lineage.get(above), lineage.get(above - 1));
                }
                dependents.add(
                        new BoundTable.Dependent(
                                key,
                                search.table(),
                                search.rows(),
                                search.defaults(),
                                search.domainChecks()));
                open.add(reference.table());
            }
        }
        // Actions run in the order in which their constraints were created.
        dependents.sort(Comparator.comparingLong(each -> each.key().oid()));
        return dependents;
    }

    private static ForeignKeyDescriptor inPartition(
            ForeignKeyDescriptor key, TableDescriptor parent, TableDescriptor partition) {
        IndexDescriptor index =
                Check.present(
                        Hierarchy.copyOf(key.referencedIndex(), partition),
                        "a referenced index is complete");
        return key.withReferenced(
                partition.oid(), index.oid(), id -> Hierarchy.columnIn(partition, parent, id).id());
    }

    private BoundTable.Dependent dependent(TableDescriptor table, Reference reference) {
        ForeignKeyDescriptor key = reference.key();
        List<Expr> conditions = new ArrayList<>();
        List<Expr> domainChecks = new ArrayList<>();
        List<Expr> defaults = new ArrayList<>();
        for (int i = 0; i < key.columnIds().size(); i++) {
            int position = reference.table().positionOf(key.columnIds().get(i));
            ColumnDescriptor column = reference.table().columns().get(position);
            ColumnDescriptor referenced =
                    table.columns().get(table.positionOf(key.referencedColumnIds().get(i)));
            Expr equal =
                    operators.infix(
                            "=",
                            comparable(
                                    new Expr.ColumnRef(position, column.type()), referenced.type()),
                            new Expr.Correlated(i, referenced.type()),
                            0);
            // The referenced column's collation decides.
            conditions.add(
                    new CollatedComparisons(binding, 0)
                            .operator(equal, DeclaredType.PLAIN, DeclaredType.of(referenced)));
            domainChecks.add(domains.checked(new Expr.ColumnRef(position, column.type()), column));
            defaults.add(
                    setsDefaults(key)
                            ? tableExpressions.defaultOf(column)
                            : Expr.Constant.nullOf(column.type()));
        }
        // A key that leads back to the target needs rows with the target's system columns.
        boolean isTarget = target.tree() == null && target.table().oid() == reference.table().oid();
        Rel rows =
                new Rel.Filter(
                        tableExpressions.withHidden(
                                new Rel.Scan(
                                        reference
                                                .table()
                                                .withSystemColumns(
                                                        isTarget
                                                                ? target.table().systemColumns()
                                                                : List.of()),
                                        reference.table().name(),
                                        true,
                                        List.of(),
                                        partitionsOf(reference.table()))),
                        Exprs.and(conditions));
        return new BoundTable.Dependent(key, reference.table(), rows, defaults, domainChecks);
    }

    /// Casts a referring value if only one side is `character`, so that the key's type decides whether trailing spaces count.
    private Expr comparable(Expr referring, SqlType keyType) {
        return (referring.type().kind() == TypeKind.BPCHAR) == (keyType.kind() == TypeKind.BPCHAR)
                ? referring
                : new Coercer(binding)
                        .to(referring, keyType.withTypmod(-1), CastContext.ASSIGNMENT, 0);
    }

    private static boolean setsDefaults(ForeignKeyDescriptor key) {
        return key.onDelete() == Action.SET_DEFAULT || key.onUpdate() == Action.SET_DEFAULT;
    }
}
