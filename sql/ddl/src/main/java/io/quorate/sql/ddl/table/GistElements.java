package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// The elements of `EXCLUDE USING gist` on ranges and on the types of `btree_gist`. An ordered index is built for them.
final class GistElements {
    static final String METHOD = "gist";

    private GistElements() {}

    static SqlType typeOf(IndexElement element, TableDescriptor table, CatalogSession session) {
        if (element.expression() instanceof Expression.ColumnReference reference
                && reference.parts().size() == 1) {
            ColumnDescriptor column = IndexChanges.columnOf(table, reference.last());
            return column.type();
        }
        return session.definitions().typeOfIndexed(element.expression(), false, table);
    }

    /// Checks an element by the rules of GiST, and returns it for a btree.
    static IndexElement ordered(IndexElement element, SqlType type, Schema schema) {
        QualifiedName named = element.operatorClass();
        if (named != null) {
            requireAccepts(named, type, schema);
        }
        GistClass used = defaultClass(type, schema);
        if (!element.operatorClassOptions().isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "operator class " + used.name() + " has no options");
        }
        refuseOrder(element, METHOD);
        return new IndexElement(
                element.expression(),
                element.collation(),
                null,
                List.of(),
                element.direction(),
                element.nulls(),
                element.position());
    }

    static GistClass defaultClass(SqlType type, Schema schema) {
        GistClass found = GistClass.of(type);
        if (found != null && InstalledClasses.has(found, schema)) {
            return found;
        }
        if (found == null
                && InstalledClasses.all(schema).stream()
                        .anyMatch(each ->
                                each.method().equals(OperatorClass.GIST)
                                        && each.isDefault()
                                        && each.inputType().sameTypeAs(type))) {
            throw DdlErrors.unsupported("EXCLUDE USING gist on " + type.format(), 0);
        }
        throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "data type %s has no default operator class for access method \"gist\""
                                .formatted(type.format()))
                .withHint(
                        "You must specify an operator class for the index or define a default"
                                + " operator class for the data type.");
    }

    private static void requireAccepts(QualifiedName named, SqlType type, Schema schema) {
        String name = named.last();
        if (OperatorClasses.named(OperatorClass.GIST, name) != null
                && GistClass.ALL.stream().noneMatch(each -> each.name().equals(name))) {
            throw DdlErrors.unsupported(
                    "operator class \"" + name + "\" in EXCLUDE", named.position());
        }
        if (GistClass.ALL.stream()
                .noneMatch(
                        each -> each.name().equals(name) && InstalledClasses.has(each, schema))) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "operator class \"%s\" does not exist for access method \"gist\""
                            .formatted(String.join(".", named.parts())));
        }
        GistClass own = GistClass.of(type);
        if (own == null || !own.name().equals(name)) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "operator class \"%s\" does not accept data type %s"
                            .formatted(name, type.format()));
        }
    }

    static void refuseOrder(IndexElement element, String method) {
        if (element.direction() != SortItem.Direction.DEFAULT) {
            throw lacks(method, "ASC/DESC options");
        }
        if (element.nulls() != SortItem.Nulls.DEFAULT) {
            throw lacks(method, "NULLS FIRST/LAST options");
        }
    }

    static QuorateException lacks(String method, String feature) {
        return new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "access method \"" + method + "\" does not support " + feature);
    }
}
