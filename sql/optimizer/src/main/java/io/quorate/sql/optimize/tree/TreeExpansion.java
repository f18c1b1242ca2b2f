package io.quorate.sql.optimize.tree;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.algebra.TableTree.Member;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.normalize.KnownConditions;
import io.quorate.sql.optimize.range.KnownValues;
import io.quorate.sql.optimize.range.PartitionFilter;
import io.quorate.sql.optimize.range.PartitionFilter.Choice;
import io.quorate.sql.plan.RuntimePruning;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Chooses the members of the [TableTree]s of one statement, and turns the scan of a tree into a UNION ALL of theirs.
public final class TreeExpansion {
    /// An INSERT of more rows has one plan for all values of its parameters.
    private static final int ROUTED_ROWS_MAX = 16;

    private final KnownValues known;
    private final boolean usesConstraints;

    /// The choices that a run could narrow.
    private final List<Function<KnownValues, Choice>> open = new ArrayList<>();

    // Looked up by object only.
    private final Map<TableTree, BitSet> membersRead = new IdentityHashMap<>(0);

    private final Map<Long, TableDescriptor> scanned = new TreeMap<>();

    /// By the oid of the root.
    private final Map<Long, List<TableDescriptor>> readThrough = new HashMap<>();

    /// @param usesConstraints whether CHECK constraints exclude members
    public TreeExpansion(KnownValues known, boolean usesConstraints) {
        this.usesConstraints = usesConstraints;
        this.known = known;
    }

    /// The query without trees, also in its subqueries.
    public Rel apply(Rel query) {
        return expand(query, List.of());
    }

    /// The members that a change may write to.
    ///
    /// @param expected those of them that it reads, or is known to write to
    public record Targets(BitSet possible, BitSet expected) {}

    /// The members that the scans of a tree have been replaced with so far.
    public Targets membersRead(TableTree tree) {
        BitSet read = (BitSet) membersRead.getOrDefault(tree, new BitSet()).clone();
        return new Targets(read, read);
    }

    /// All members, for a statement that may look into any of them.
    public Targets allOf(TableTree tree) {
        BitSet all = use(tree, Choice.all(tree));
        return new Targets(all, all);
    }

    /// For a change whose rows tell where they go.
    public Targets anyOf(TableTree tree) {
        Targets all = allOf(tree);
        return tree.isPartitioned() && tree.members().size() > 1
                ? new Targets(all.possible(), membersRead(tree).expected())
                : all;
    }

    /// The members that the rows of an INSERT may go to.
    public Targets membersTaking(TableTree tree, Rel rows) {
        if (!((rows instanceof Rel.Limit padded ? padded.input() : rows)
                instanceof Rel.Values values)) {
            return anyOf(tree);
        }
        List<List<Expr>> keys =
                values.rows().stream()
                        .map(row ->
                                tree.keys().stream()
                                        .map(key -> Exprs.replaceColumns(key, row))
                                        .toList())
                        .toList();
        if (!keys.stream().flatMap(List::stream).allMatch(KnownValues::isKnowable)) {
            return anyOf(tree);
        }
        Function<KnownValues, Choice> routing = with -> route(tree, keys, with);
        Choice routed =
                keys.size() <= ROUTED_ROWS_MAX
                        ? choose(routing)
                        : routing.apply(KnownValues.constants());
        return routed.branches().isEmpty()
                ? new Targets(routed.members(), routed.members())
                : anyOf(tree);
    }

    /// A member keeps its bound while it is written to, so no branch matters unless a row finds none.
    private static Choice route(TableTree tree, List<List<Expr>> rows, KnownValues with) {
        Choice choice = Choice.none();
        for (List<Expr> row : rows) {
            Cancellation.step();
            @Nullable Object[] values = new Object[row.size()];
            for (int i = 0; i < values.length; i++) {
                Expr.Constant value = with.of(row.get(i));
                if (value == null) {
                    return Choice.all(tree);
                }
                values[i] = value.value();
            }
            if (!(tree.route(key -> values[key]) instanceof Member member)) {
                return Choice.all(tree);
            }
            choice.members().set(member.number());
        }
        return choice;
    }

    private Choice choose(Function<KnownValues, Choice> chooser) {
        int misses = known.misses();
        Choice choice = chooser.apply(known);
        if (known.misses() > misses) {
            open.add(chooser);
        }
        return choice;
    }

    /// The plan holds only while the partitioned tables keep their partitions, so it counts as reading them.
    private BitSet use(TableTree tree, Choice choice) {
        tree.branches().stream()
                .filter(table -> choice.branches().contains(table.oid()))
                .forEach(table -> scanned.put(table.oid(), table));
        return choice.members();
    }

    /// What the statement reads, given what it names.
    public TableAccess access(TableAccess named) {
        if (scanned.isEmpty()) {
            return named;
        }
        Map<Long, TableDescriptor> all = new TreeMap<>(scanned);
        named.scanned().forEach(table -> all.putIfAbsent(table.oid(), table));
        Map<Long, TableDescriptor> locked = new TreeMap<>();
        for (TableDescriptor table : named.locked()) {
            locked.put(table.oid(), table);
            readThrough
                    .getOrDefault(table.oid(), List.of())
                    .forEach(member -> locked.put(member.oid(), member));
        }
        return new TableAccess(
                List.copyOf(all.values()),
                List.copyOf(locked.values()),
                named.readsSystemViews(),
                named.readsTrees(),
                named.hasConditionalUpsert());
    }

    /// Null if no run could choose fewer members.
    public @Nullable RuntimePruning pruning(BoundStatement statement) {

        if (open.isEmpty()) {
            return null;
        }
        List<Function<KnownValues, Choice>> choosers = List.copyOf(open);

        return new RuntimePruning(
                statement,
                (parameters, format) -> {
                    KnownValues values = KnownValues.ofRun(parameters, format);
                    List<Choice> choices = new ArrayList<>(choosers.size());
                    int members = 0;
                    for (Function<KnownValues, Choice> chooser : choosers) {
                        choices.add(chooser.apply(values));
                        members += choices.getLast().members().cardinality();
                    }

                    return new RuntimePruning.Outcome(choices, members);
                });
    }

    /// @param conditions what its rows must satisfy in order to matter
    private Rel expand(Rel rel, List<Expr> conditions) {
        Cancellation.step();
        if (rel instanceof Rel.Scan scan && scan.tree() != null) {
            return union(scan, scan.tree(), conditions, Expr.Constant.TRUE);
        }
        if (rel instanceof Rel.SecuredScan(Rel.Scan scan, Expr policy) && scan.tree() != null) {
            return secured(
                    union(
                            scan,
                            scan.tree(),
                            KnownConditions.and(conditions, policy),
                            expandSubqueries(policy)));
        }
        // A subquery is expanded once, above the union, so that all members share its plan and its
        // result. A correlated condition stays there too, where decorrelation looks for it.
        if (rel instanceof Rel.Filter(Rel.Scan scan, Expr condition)
                && scan.tree() != null
                && !Exprs.containsSubquery(condition)
                && !Exprs.any(condition, Expr.Correlated.class::isInstance)) {
            return union(scan, scan.tree(), KnownConditions.and(conditions, condition), condition);
        }
        List<Rel> inputs = new ArrayList<>();
        for (Rel input : rel.inputs()) {
            inputs.add(expand(input, KnownConditions.ofInput(rel, conditions, inputs.size())));
        }
        Rel expanded = rel.withInputs(inputs);
        if (expanded instanceof Rel.Lateral lateral) {
            expanded =
                    new Rel.Lateral(
                            lateral.kind(),
                            lateral.left(),
                            apply(lateral.right()),
                            lateral.arguments(),
                            lateral.condition());
        }
        return expanded.mapExpressions(this::expandSubqueries);
    }

    private Expr expandSubqueries(Expr expr) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Subquery subquery
                                ? subquery.withQuery(apply(subquery.query()), subquery.type())
                                : each);
    }

    /// The union of members, with the filter of each as its row-level security.
    private static Rel secured(Rel members) {
        return members instanceof Rel.Filter(Rel.Scan scan, Expr policy)
                ? new Rel.SecuredScan(scan, policy)
                : members.withInputs(
                        members.inputs().stream().map(TreeExpansion::secured).toList());
    }

    private Rel union(Rel.Scan scan, TableTree tree, List<Expr> conditions, Expr filter) {
        BitSet chosen;
        if (conditions.stream().anyMatch(Expr.Constant.class::isInstance)) {
            chosen = new BitSet();
        } else {
            chosen = matching(tree, conditions);
        }
        membersRead.computeIfAbsent(tree, _ -> new BitSet()).or(chosen);
        int count = chosen.cardinality();
        List<Rel> branches = new ArrayList<>();
        for (int number : chosen.stream().toArray()) {
            Cancellation.step();
            Member member = tree.members().get(number);

            readThrough
                    .computeIfAbsent(tree.root().oid(), _ -> new ArrayList<>())
                    .add(member.table());
            Rel.PartitionOf partition =
                    tree.isPartitioned() ? new Rel.PartitionOf(tree, member, count) : null;
            branches.add(scanOf(member, partition, scan, filter));
        }
        return branches.isEmpty() ? new Rel.Values(scan.types(), List.of()) : unionOf(branches);
    }

    /// The members that may have rows for the conditions. Those that only a CHECK excludes count as read: their locks keep the
    /// constraint in place.
    private BitSet matching(TableTree tree, List<Expr> conditions) {
        BitSet members =
                tree.isPartitioned()
                        ? use(tree, choose(new PartitionFilter(tree, conditions)::choose))
                        : tree.allMembers();
        members.stream()
                .mapToObj(number -> tree.members().get(number).table())
                .forEach(table -> scanned.put(table.oid(), table));
        if (usesConstraints) {
            members.and(choose(new ConstraintExclusion(tree, conditions)::choose).members());
        }
        return members;
    }

    /// The member's rows as rows of the tree's scan.
    private static Rel scanOf(
            Member member, Rel.@Nullable PartitionOf partition, Rel.Scan ofTree, Expr filter) {
        TableDescriptor table = member.table();
        String alias =
                ofTree.alias().equals(ofTree.relation().name()) ? table.name() : ofTree.alias();
        Rel scan = new Rel.Scan(table, alias, ofTree.withKey(), member.hidden(), null, partition);
        List<SqlType> types = ofTree.types();
        List<Expr> columns = new ArrayList<>(types.stream().map(Expr.Constant::nullOf).toList());
        boolean isSame = scan.types().equals(types);
        for (int position = 0; position < member.slots().size(); position++) {
            int slot = member.slots().get(position);
            if (slot >= 0) {
                columns.set(slot, new Expr.ColumnRef(position, types.get(slot)));
            }
            isSame &=
                    slot == position
                            || (table.columns().get(position).isHidden()
                                    && !member.slots().contains(position));
        }
        if (types.size() > ofTree.relation().columns().size()) {
            columns.set(
                    types.size() - 1,
                    ofTree.withKey()
                            ? new Expr.ColumnRef(table.columns().size(), SqlType.BYTEA)
                            : new Expr.Constant(member.prefix(), SqlType.BYTEA));
        }
        Rel filtered =
                Exprs.isTrue(filter)
                        ? scan
                        : new Rel.Filter(scan, Exprs.replaceColumns(filter, columns));
        return isSame && (ofTree.withKey() || types.size() == ofTree.relation().columns().size())
                ? filtered
                : new Rel.Project(filtered, columns);
    }

    /// Balanced, so that its depth is logarithmic.
    private static Rel unionOf(List<Rel> branches) {
        int half = branches.size() / 2;
        return half == 0
                ? branches.getFirst()
                : new Rel.SetOperation(
                        Rel.SetKind.UNION,
                        true,
                        unionOf(branches.subList(0, half)),
                        unionOf(branches.subList(half, branches.size())));
    }
}
