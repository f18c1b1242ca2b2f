package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.RangeTable;
import io.quorate.sql.bind.query.Selection;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.stored.Resolution;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds the RETURNING of a change, in which `old` and `new` name the target's row before and after it.
///
/// @param target as the statement's scope has it
record ReturningBinder(Binding binding, DataStatement change, Scope.Table target) {
    /// Where a version of the target's row stands in the row over which RETURNING is evaluated.
    ///
    /// @param shift the distance from the slots of the target
    /// @param marker NULL where the change has no such version; null if it always has one
    record Version(int shift, @Nullable Expr marker) {
        static final Version TARGET = new Version(0, null);
        static final Version ABSENT = new Version(0, Expr.Constant.nullOf(SqlType.BYTEA));

        /// A version that exists where the slot holds a key.
        static Version ifKeyAt(int slot, int shift) {
            return new Version(shift, new Expr.ColumnRef(slot, SqlType.BYTEA));
        }

        private Expr valueOf(Expr ofTarget) {
            Expr value = Exprs.shift(ofTarget, shift);
            return marker == null ? value : SystemColumns.ifPresent(marker, value);
        }
    }

    List<Selection.Output> bind(Scope scope, Version before, Version after) {
        DataStatement.Returning returning = change.returning();
        Scope all =
                withAlias(
                        withAlias(scope, returning.oldAlias(), before),
                        returning.newAlias(),
                        after);
        if (returning.oldAlias() == null && isMeant("old", all)) {
            all = with(all, "old", before);
        }
        if (returning.newAlias() == null && isMeant("new", all)) {
            all = with(all, "new", after);
        }
        return Selection.bind(
                returning.items(), new ExpressionBinder(binding, all, Place.RETURNING), true);
    }

    private Scope withAlias(Scope scope, @Nullable Name alias, Version version) {
        if (alias == null) {
            return scope;
        }
        if (scope.findHere(null, alias.text(), alias.position()) != null) {
            throw Errors.error(
                    ErrorCode.DUPLICATE_ALIAS,
                    "table name \"" + alias.text() + "\" specified more than once",
                    alias.position());
        }
        return with(scope, alias.text(), version);
    }

    /// Whether the list uses the name, and no table, column or variable has it. A trigger's OLD and NEW are variables.
    private boolean isMeant(String name, Scope scope) {
        boolean isColumn = scope.columns().stream().anyMatch(each -> each.name().equals(name));
        List<List<String>> uses = new ArrayList<>();
        for (Query.SelectItem item : change.returning().items()) {
            Trees.walk(
                    item,
                    node -> {
                        if (node instanceof Expression.Star star) {
                            uses.add(star.qualifier());
                        } else if (node instanceof Expression.ColumnReference column
                                && (column.parts().size() > 1 || !isColumn)) {
                            uses.add(column.parts());
                        }
                    });
        }
        uses.removeIf(parts -> parts.indexOf(name) != 0);
        Variables variables = binding.readsBoundBody() ? null : binding.parameters().variables();
        return !uses.isEmpty()
                && scope.findHere(null, name, change.position()) == null
                && (variables == null
                        || uses.stream().allMatch(parts -> variables.find(parts, false) == null));
    }

    private Scope with(Scope scope, String name, Version version) {
        // An INSERT's xmax tells of the statement, and belongs to no version.
        Scope.Table row =
                target.withHidden(
                                target.hidden().stream()
                                        .filter(each -> !each.name().equals("xmax"))
                                        .toList())
                        .mapped(version::valueOf, version.shift());
        row = row.withNames(name, null, row.columns(), row.row());
        if (version.marker() != null) {
            row = row.withWhole(Scope.WholeRow.OPTIONAL_RECORD).withMarker(version.marker());
        }
        Resolution resolution = binding.resolution();
        if (resolution != null) {
            RangeEntry entry = TargetNames.entryOf(row);
            resolution.rowVersion(change.target(), entry);
            row = RangeTable.withOrigins(row, entry, true);
        }
        return scope.withRowVersion(row);
    }
}
