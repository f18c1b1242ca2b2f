package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.TableExpression.TableAlias;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a statement writes to: a table, under its own name or seen through views.
///
/// @param named the table or the outermost view
/// @param columns what can be named, over the table's row
/// @param conditions that rows satisfy which the views show
/// @param checks that new rows must satisfy, by the name of the view that asks for them
/// @param belowBarrier how many of the first conditions are those of a security barrier and the views in it
/// @param isEmpty whether ONLY leaves out the partitions, which hold all the rows; new rows still go there
/// @param tree null unless the partitions or inheritors of the table belong to it
public record Target(
        TableDescriptor table,
        Relation named,
        List<Seen> columns,
        List<BoundCheck> conditions,
        List<BoundCheck> checks,
        int belowBarrier,
        boolean isEmpty,
        @Nullable TableTree tree) {
    /// A column under the name that it has there.
    public record Seen(String name, Expr value, DeclaredType declared) {}

    /// What a message calls the change.
    public enum Verb {
        INSERT("insert into", "inserting into", "INSERT"),
        UPDATE("update", "updating", "UPDATE"),
        DELETE("delete from", "deleting from", "DELETE");

        public final String words;
        public final String doing;
        public final String event;

        Verb(String words, String doing, String event) {
            this.words = words;
            this.doing = doing;
            this.event = event;
        }
    }

    /// A table to change, with the tables below it.
    public static Target toChange(TableDescriptor table, Binding binding) {
        TableDescriptor written =
                binding.exposed(TableTrees.withIdentities(table, binding.context().schema()));
        return of(written, TableTrees.of(written, true, binding));
    }

    /// A view whose INSTEAD OF trigger carries the change out.
    ///
    /// @param declared the columns of the view's query, which know their domains
    public static Target ofTrigger(ViewDescriptor view, List<OutputColumn> declared) {
        TableDescriptor plain = view.asTable();

        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : plain.columns()) {
            columns.add(column.withDomain(declared.get(columns.size()).declared().domain()));
        }
        TableDescriptor table = plain.withColumns(columns, plain.nextColumnId());
        return new Target(
                table, view, of(table, null).columns(), List.of(), List.of(), 0, false, null);
    }

    static Target of(TableDescriptor own, @Nullable TableTree tree) {
        TableDescriptor table = tree == null ? own : tree.root();
        List<Seen> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.visibleColumns()) {
            columns.add(
                    new Seen(
                            column.name(),
                            new Expr.ColumnRef(columns.size(), column.type()),
                            DeclaredType.of(column)));
        }
        return new Target(table, table, columns, List.of(), List.of(), 0, false, tree);
    }

    /// The target as `reference` names it, with or without ONLY.
    public Target as(TableReference reference) {
        if (!reference.only() || named instanceof ViewDescriptor) {
            return this;
        }
        return named.isPartitioned()
                ? new Target(table, named, columns, conditions, checks, belowBarrier, true, tree)
                : withoutInheritors();
    }

    /// The target for new rows, which do not go to inheritors.
    public Target withoutInheritors() {
        TableTree all = tree;
        if (all == null || all.isPartitioned()) {
            return this;
        }
        TableDescriptor own = all.members().getFirst().table();
        UnaryOperator<BoundCheck> inRoot =
                check ->
                        new BoundCheck(
                                check.kind(),
                                check.name(),
                                TableTrees.inRoot(check.condition(), all));
        return new Target(
                own,
                named == table ? own : named,
                columns.stream()
                        .map(column ->
                                new Seen(
                                        column.name(),
                                        TableTrees.inRoot(column.value(), all),
                                        column.declared()))
                        .toList(),
                conditions.stream().map(inRoot).toList(),
                checks.stream().map(inRoot).toList(),
                belowBarrier,
                isEmpty,
                null);
    }

    /// The rows under the names of the target.
    ///
    /// @param withKey as in [FromBinder#scan]
    public FromBinder.Item item(FromBinder from, @Nullable TableAlias alias, boolean withKey) {
        FromBinder.Item item = withPartitions(from, alias, withKey);
        return isEmpty
                ? new FromBinder.Item(
                        new Rel.Filter(item.rel(), Expr.Constant.FALSE),
                        item.tables(),
                        item.columns())
                : item;
    }

    private FromBinder.Item withPartitions(
            FromBinder from, @Nullable TableAlias alias, boolean withKey) {
        FromBinder.Item scan = from.scan(table, named == table ? alias : null, withKey);
        if (tree != null) {
            scan = scan.over(tree);
        }
        if (named == table) {
            FromBinder.Item item = from.withHidden(scan);
            String shown = item.tables().getFirst().alias();
            for (VersionColumn column : table.systemColumns()) {
                item =
                        item.withSystemColumn(
                                SystemColumns.derived(column, table, table.oid(), shown));
            }
            return item;
        }
        Rel rel =
                withKey && table.hasInsteadTriggers()
                        ? from.rowsToChange(table)
                        : from.withHidden(scan).rel();
        if (!conditions.isEmpty()) {
            List<Expr> all = conditions.stream().map(BoundCheck::condition).toList();
            rel = new Rel.Filter(rel, Exprs.and(all));
        }
        return from.named(rel, named, columns, alias, withKey ? table : null);
    }

    /// A condition that is evaluated only for the rows that no security barrier hides.
    public Expr guarded(Expr condition) {
        return belowBarrier == 0
                ? condition
                : new Expr.Case(
                        List.of(visible(), condition, Expr.Constant.FALSE), condition.type());
    }

    /// What a row satisfies unless a security barrier hides it.
    public Expr visible() {
        return Exprs.and(
                conditions.subList(0, belowBarrier).stream().map(BoundCheck::condition).toList());
    }

    /// Whether each column that can be named is one of the table, and so can be assigned.
    public List<Boolean> assignable() {
        return columns.stream().map(column -> column.value() instanceof Expr.ColumnRef).toList();
    }

    /// The number by which privileges know a column that can be named.
    public int number(int ordinal) {
        return named == table ? table.visibleColumns().get(ordinal).id() : ordinal + 1;
    }

    /// Where the target's column stands among those that can be named.
    public int ordinal(DataStatement.Target written) {
        String name = written.column().text();
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(name)) {
                return i;
            }
        }
        throw Errors.error(
                ErrorCode.UNDEFINED_COLUMN,
                "column \"" + name + "\" of relation \"" + named.name() + "\" does not exist",
                written.position());
    }

    /// The column of the table behind one that can be named; 0A000 where it is computed by a view.
    public int position(int ordinal, Verb verb, int position) {
        Seen column = columns.get(ordinal);
        if (column.value() instanceof Expr.ColumnRef reference
                && reference.slot() < table.visibleColumns().size()) {
            return reference.slot();
        }
        throw Errors.error(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot "
                                + verb.words
                                + " column \""
                                + column.name()
                                + "\" of view \""
                                + named.name()
                                + "\"",
                        position)
                .withDetail(
                        "View columns that are not columns of their base relation are not updatable.");
    }
}
