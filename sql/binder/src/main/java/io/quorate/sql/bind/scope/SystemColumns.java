package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The columns that every relation has without showing them.
public final class SystemColumns {

    private static final String CATALOG_VERSION = "xmin";

    private SystemColumns() {}

    /// Those of a scan. The `xmin` of a system catalog is the catalog's version: tools compare it to find
    /// out whether a row may have changed.
    public static List<Scope.Column> of(Relation relation, String alias, Schema schema) {
        Scope.Column tableOid =
                tableOid(relation, new Expr.Constant(relation.oid(), SqlType.OID), alias);
        if (!(relation instanceof SystemView) || !relation.schema().equals(Schema.PG_CATALOG)) {
            return List.of(tableOid);
        }
        return List.of(
                tableOid,
                ofRow(
                        CATALOG_VERSION,
                        relation,
                        new Expr.Constant(Types.normalXid(schema.unrecordedVersion()), SqlType.XID),
                        alias));
    }

    /// Makes the plan of a statement that names `xmin` depend on the catalog's version.
    public static void noteUse(String column, Schema schema) {
        if (column.equals(CATALOG_VERSION)) {
            schema.version();
        }
    }

    /// A column that the table's descriptor has.
    ///
    /// @param relation the oid of the table or partition as it was named
    public static Scope.Column derived(
            VersionColumn column, TableDescriptor table, long relation, String alias) {
        return new Scope.Column(
                column.descriptor().name(),
                new Expr.ColumnRef(table.positionOf(column.id()), column.descriptor().type()),
                relation,
                column.id(),
                alias);
    }

    public static Set<VersionColumn> namedBy(Statement statement) {
        Set<VersionColumn> named = EnumSet.allOf(VersionColumn.class);
        named.removeIf(column ->
                !hasReference(statement, each -> each.last().equals(column.descriptor().name())));
        return named;
    }

    static boolean hasReference(Node root, Predicate<Expression.ColumnReference> matches) {
        return Trees.findAll(root, Expression.ColumnReference.class).stream().anyMatch(matches);
    }

    /// `xmax` in the RETURNING list of an INSERT: 0 for a new row. For a row that ON CONFLICT DO UPDATE
    /// changed, it is the transaction's id, which the upsert puts behind the columns.
    public static Scope.Column ofInsert(TableDescriptor table, boolean mayUpdate, String alias) {
        return new Scope.Column(
                "xmax",
                mayUpdate
                        ? new Expr.ColumnRef(table.columns().size(), SqlType.XID)
                        : new Expr.Constant(0L, SqlType.XID),
                0,
                0,
                alias);
    }

    /// Where an outer join found no row, `tableoid` is NULL like the rest, which a column that is never
    /// NULL gives away. Without such a column the join adds a marker.
    ///
    /// @param oid over a row that is there
    public static Scope.Column tableOid(Relation relation, Expr oid, String alias) {
        return ofRow("tableoid", relation, oid, alias);
    }

    private static Scope.Column ofRow(String name, Relation relation, Expr value, String alias) {
        int slot = 0;
        for (RelationColumn column : relation.columns()) {
            // IS NOT NULL of a record tests its fields.
            if (column.notNull() && column.type().kind() != TypeKind.RECORD) {
                return new Scope.Column(
                        name,
                        ifPresent(new Expr.ColumnRef(slot, column.type()), value),
                        0,
                        0,
                        alias);
            }
            slot++;
        }
        return new Scope.Column(name, value, 0, 0, alias);
    }

    /// The value, or NULL where the marker is NULL.
    public static Expr ifPresent(Expr marker, Expr value) {
        return new Expr.Case(
                List.of(new Expr.IsNull(marker, true), value, Expr.Constant.nullOf(value.type())),
                value.type());
    }

    /// Whether a column of [#of] is NULL where an outer join found no row.
    public static boolean tellsAbsence(Scope.Column column) {
        return VersionColumn.withId(column.number()) != null
                || (column.expr() instanceof Expr.Case value
                        && value.children().getFirst() instanceof Expr.IsNull present
                        && present.negated());
    }
}
