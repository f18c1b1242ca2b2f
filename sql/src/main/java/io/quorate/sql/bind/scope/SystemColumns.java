package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RelationColumn;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// The columns that every relation has without showing them. Of PostgreSQL's there is `tableoid`; the
/// others tell of its storage.
public final class SystemColumns {
    private SystemColumns() {}

    public static List<Scope.Column> of(Relation relation, String alias) {
        return List.of(tableOid(relation, new Expr.Constant(relation.oid(), SqlType.OID), alias));
    }

    /// Where an outer join found no row, `tableoid` is NULL like the rest, which a column that is never
    /// NULL gives away. Without such a column it cannot be named there.
    ///
    /// @param oid over a row that is there
    public static Scope.Column tableOid(Relation relation, Expr oid, String alias) {
        int slot = 0;
        for (RelationColumn column : relation.columns()) {
            if (column.notNull()) {
                Expr present = new Expr.IsNull(new Expr.ColumnRef(slot, column.type()), true);
                Expr absent = Expr.Constant.nullOf(SqlType.OID);
                Expr value = new Expr.Case(List.of(present, oid, absent), SqlType.OID);
                return new Scope.Column("tableoid", value, 0, 0, alias);
            }
            slot++;
        }
        return new Scope.Column("tableoid", oid, 0, 0, alias);
    }

    /// Whether a column of [#of] is NULL where an outer join found no row.
    static boolean tellsAbsence(Scope.Column column) {
        return column.expr() instanceof Expr.Case value
                && value.children().getFirst() instanceof Expr.IsNull present
                && present.negated();
    }
}
