package io.quorate.sql.bind.resolve;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `(record).field`, as a call that takes the field out.
public final class FieldAccess {
    private FieldAccess() {}

    /// Also for an anonymous record that was made elsewhere, whose fields only its declared type tells.
    public static Expr of(Expr value, DeclaredType declared, String name, int position) {
        if (value instanceof Expr.Row || value.type().isArray() || declared.fields().isEmpty()) {
            return of(value, name, position);
        }
        List<String> names = declared.fields().stream().map(OutputColumn::name).toList();
        int index = names.indexOf(name);
        if (index < 0) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    "could not identify column \"" + name + "\" in record data type",
                    position);
        }
        if (index != names.lastIndexOf(name)) {
            throw Errors.error(
                    ErrorCode.AMBIGUOUS_COLUMN,
                    "column reference \"" + name + "\" is ambiguous",
                    position);
        }
        return at(value, index, new RowTypes.Field(name, declared.fields().get(index).type()));
    }

    public static Expr of(Expr value, String name, int position) {
        if (value instanceof Expr.Row row && row.names().contains(name)) {
            return row.fields().get(row.names().indexOf(name));
        }
        if (value instanceof Expr.Row row && row.names().isEmpty()) {
            for (int i = 0; i < row.fields().size(); i++) {
                if (name.equals("f" + (i + 1))) {
                    return row.fields().get(i);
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

    /// A field by its position. Nothing vouches for the fields of an anonymous record, so they are checked.
    public static Expr at(Expr value, int index, RowTypes.Field field) {
        return RowTypes.fieldsOf(value.type()) != null
                ? field(value, index, field)
                : field(
                        value,
                        index,
                        field,
                        (_, values) ->
                                checked(
                                        (List<?>) Check.present(values[0], "the call is strict"),
                                        index,
                                        field));
    }

    /// The columns of a column definition list, which are the fields of a record by position.
    public static List<Expr> defined(Expr value, List<RowTypes.Field> fields) {
        if (value instanceof Expr.Row row && fields.equals(RowTypes.fieldsOf(row.type()))) {
            return row.fields();
        }
        List<Expr> all = new ArrayList<>();
        for (RowTypes.Field field : fields) {
            int index = all.size();

            all.add(
                    field(
                            value,
                            index,
                            field,
                            (_, values) -> {
                                if (!(values[0] instanceof List<?> record)) {
                                    return null;
                                }
                                if (record.size() != fields.size()) {
                                    throw mismatch(
                                            "Returned row contains "
                                                    + record.size()
                                                    + " attributes, but query expects "
                                                    + fields.size()
                                                    + ".");
                                }
                                return checked(record, index, field);
                            }));
        }
        return all;
    }

    private static @Nullable Object checked(List<?> record, int index, RowTypes.Field field) {
        if (index >= record.size()) {
            throw mismatch("Returned row has no attribute " + (index + 1) + ".");
        }
        TypedDatum datum = (TypedDatum) record.get(index);
        SqlType type = datum.type().kind() == TypeKind.UNKNOWN ? SqlType.TEXT : datum.type();
        if (!Casts.isBinaryCoercible(type, field.type())) {
            throw mismatch(
                    "Returned type "
                            + type.format()
                            + " at ordinal position "
                            + (index + 1)
                            + ", but query expects "
                            + field.type().format()
                            + ".");
        }
        return datum.value();
    }

    private static QuorateException mismatch(String detail) {
        return new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "function return row and query-specified return row do not match")
                .withDetail(detail);
    }

    /// A field that the record is known to have.
    public static Expr field(Expr value, int index, RowTypes.Field field) {
        return field(value, index, field, new Reader(index));
    }

    private record Reader(int index) implements Implementation {
        @Override
        public @Nullable Object call(CallContext context, @Nullable Object[] values) {
            return values[0] instanceof List<?> datums
                            && datums.get(index) instanceof TypedDatum datum
                    ? datum.value()
                    : null;
        }
    }

    /// Replaces each field of a row constructor by the field's expression. The other fields are then not computed.
    public static Expr folded(Expr expr) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Call call
                                        && call.callee().implementation()
                                                instanceof Reader(int index)
                                        && call.children().getFirst() instanceof Expr.Row row
                                        && row.fields().get(index).type().sameTypeAs(call.type())
                                ? row.fields().get(index)
                                : each);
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
