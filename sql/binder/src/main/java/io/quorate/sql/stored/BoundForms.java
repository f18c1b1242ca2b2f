package io.quorate.sql.stored;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Resolves the forms of [BoundSql] in a schema. Throws 42704 for a type that was dropped.
public final class BoundForms {
    private BoundForms() {}

    public static Expr.Constant constant(BoundSql.Value value, Schema schema) {
        SqlType type = RoutineTypes.of(value.typeOid(), schema).withTypmod(value.typmod());
        return new Expr.Constant(value.decode(type), type);
    }

    public static Compound.Row row(BoundSql.CompositeRow row, Schema schema) {
        return row.row(RoutineTypes.of(row.typeOid(), schema));
    }

    public static String fieldName(BoundSql.FieldId field, Schema schema) {
        return field.nameIn(RoutineTypes.of(field.typeOid(), schema));
    }

    /// The installed extension of a bound operator; null for an ordinary name.
    public static DatabaseDescriptor.@Nullable Extension extensionOf(
            OperatorName name, Schema schema) {
        String extension = BoundSql.extensionOf(name);
        return extension != null ? schema.database().extension(extension) : null;
    }

    /// Throws 42883 if the operator was dropped.
    public static OperatorDescriptor operator(BoundSql.UserOperator use, Schema schema) {
        if (schema.object(use.oid()) instanceof OperatorDescriptor operator) {
            return operator;
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_FUNCTION, "operator with OID " + use.oid() + " does not exist");
    }
}
