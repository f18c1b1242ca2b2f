package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.json.JsonFields;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.List;

/// `(record).field`, as a call that takes the field out.
public final class FieldAccess {
    private FieldAccess() {}

    public static Expr of(Expr value, String name, int position) {
        if (value instanceof Expr.Row row && row.names().contains(name)) {
            return row.children().get(row.names().indexOf(name));
        }
        if (value instanceof Expr.Row row && row.names().isEmpty()) {
            for (int i = 0; i < row.children().size(); i++) {
                if (name.equals("f" + (i + 1))) {
                    return row.children().get(i);
                }
            }
            throw Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    "could not identify column \"" + name + "\" in record data type",
                    position);
        }
        List<RowTypes.Field> fields = RowTypes.fieldsOf(value.type());
        if (fields == null) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "column notation ."
                            + name
                            + " applied to type "
                            + value.type().format()
                            + ", which is not a composite type",
                    position);
        }
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).name().equals(name)) {
                return field(value, i, fields.get(i));
            }
        }
        throw Errors.error(
                ErrorCode.UNDEFINED_COLUMN,
                "column \"" + name + "\" not found in data type " + value.type().format(),
                position);
    }

    /// Every field of a record, in order.
    public static List<Expr> all(Expr value, List<RowTypes.Field> fields) {
        List<Expr> all = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            all.add(field(value, i, fields.get(i)));
        }
        return all;
    }

    /// The members of the objects that `json_to_record` and its kin answer.
    public static List<Expr> ofJson(Expr value, List<RowTypes.Field> fields) {
        List<Expr> all = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            RowTypes.Field field = fields.get(i);
            all.add(field(value, i, field, JsonFields.field(field.name(), field.type())));
        }
        return all;
    }

    private static Expr field(Expr value, int index, RowTypes.Field field) {
        return field(
                value,
                index,
                field,
                (context, values) ->
                        values[0] instanceof List<?> datums
                                        && datums.get(index) instanceof TypedDatum datum
                                ? datum.value()
                                : null);
    }

    /// The callee has no oid; its name tells the fields apart from each other.
    private static Expr field(
            Expr value, int index, RowTypes.Field field, Implementation implementation) {
        List<SqlType> arguments = List.of(value.type());
        Callee callee =
                new Callee(
                        -1 - index,
                        field.name(),
                        null,
                        arguments,
                        field.type(),
                        true,
                        false,
                        Volatility.IMMUTABLE,
                        implementation);
        return new Expr.Call(callee, List.of(value));
    }
}
