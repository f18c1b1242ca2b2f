package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Header;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.TypmodCoercion;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one call returns.
final class Results {
    /// The value of type `void`.
    private static final String VOID = "";

    private final Activation activation;
    private final Header header;
    private final BodyType type;
    private final @Nullable Consumer<@Nullable Object> set;
    private @Nullable Object value;
    private BodyType valueType;

    /// @param set null unless the function returns one
    Results(Activation activation, BodyType type, @Nullable Consumer<@Nullable Object> set) {
        this.activation = activation;
        this.set = set;
        header = activation.function().header();
        this.type = type;
        valueType = type;
    }

    /// RETURN or RETURN NEXT.
    void take(Command.Return command) {
        if (command.value() != null) {
            value = activation.evaluate(command.value());
            valueType = activation.lastType();
        }
        if (command.isNext()) {
            Object next =
                    command.value() == null
                            ? outputs()
                            : converted("wrong record type supplied in RETURN NEXT");
            value = null;
            add(
                    next == null && type.hasKnownFields()
                            ? Conversion.record(type.fields(), new Object[type.fields().size()])
                            : next);
        }
    }

    /// A row of RETURN QUERY, whose columns have passed [#requireStructure].
    void takeRow(List<OutputColumn> columns, @Nullable Object[] given) {
        @Nullable Object[] row = fitted(columns, given);
        // As in PostgreSQL, the rows of a set are not checked against a domain over their type.
        if (type.domain() != 0 && !isRow()) {
            activation.runner().checkDomain(row[0], type);
        }
        checkFields(columns, row);
        add(
                isRow()
                        ? Conversion.record(type.hasKnownFields() ? type.fields() : columns, row)
                        : row[0]);
    }

    private void add(@Nullable Object next) {
        Check.present(set, "the function returns a set").accept(next);
    }

    void requireStructure(List<OutputColumn> columns) {
        requireStructure(
                columns,
                isRow() ? type.fields() : List.of(OutputColumn.computed("", type.type())),
                "structure of query does not match function result type");
    }

    /// @param expected empty where the caller's column definition list decides
    private void requireStructure(
            List<OutputColumn> given, List<OutputColumn> expected, String message) {
        for (int i = 0; i < Math.min(given.size(), expected.size()); i++) {
            SqlType actual = given.get(i).type();
            SqlType wanted = expected.get(i).type();
            if (!actual.sameTypeAs(wanted)
                    || (wanted.typmod() >= 0
                            && actual.typmod() >= 0
                            && wanted.typmod() != actual.typmod())) {
                throw mismatch(message)
                        .withDetail(
                                "Returned type %s does not match expected type %s in column %d."
                                        .formatted(actual.format(), wanted.format(), i + 1));
            }
        }
        if ((!isRow() || type.hasKnownFields()) && given.size() != expected.size()) {
            throw mismatch(message)
                    .withDetail(
                            "Number of returned columns (%d) does not match expected column count (%d)."
                                    .formatted(given.size(), expected.size()));
        }
    }

    /// The value of the call.
    @Nullable Object finish(boolean hasReturned) {
        if (header.returnsSet()) {
            return null;
        }
        if (activation.function().outputs().length > 0) {
            return outputs();
        }
        if (header.returnsVoid()) {
            return VOID;
        }
        boolean isTrigger = header.kind() == Header.Kind.TRIGGER;
        if (!hasReturned) {
            activation.reach(0, "");
            throw new QuorateException(
                    ErrorCode.FUNCTION_EXECUTED_NO_RETURN_STATEMENT,
                    "control reached end of "
                            + (isTrigger ? "trigger procedure" : "function")
                            + " without RETURN");
        }
        if (isRow() && value != null && !(value instanceof List<?>)) {
            throw notComposite();
        }
        activation.reach(
                0,
                isTrigger
                        ? "during function exit"
                        : "while casting return value to function's return type");
        Object result =
                converted(
                        isTrigger
                                ? "returned row structure does not match the structure of the triggering table"
                                : "returned record type does not match expected record type");
        if (isRow()) {
            activation.runner().checkOwnDomain(result, type);
        }
        return result;
    }

    private @Nullable Object converted(String mismatch) {
        if (!isRow()) {
            return activation
                    .function()
                    .conversionToResult()
                    .apply(value, valueType.type(), type, activation.runner());
        }
        if (value == null
                || valueType == type
                || (!type.hasKnownFields() && value instanceof List<?>)) {
            return value;
        }
        if (!(value instanceof List<?> record)) {
            throw notComposite();
        }
        if (!valueType.type().fields().isEmpty()
                && activation
                        .function()
                        .conversionToResult()
                        .areEqual(valueType.type(), type.type())) {
            return value;
        }
        List<OutputColumn> fields = Conversion.fieldsOf(record);
        requireStructure(fields, type.fields(), mismatch);
        @Nullable Object[] values = fitted(fields, Conversion.valuesOf(record));
        checkFields(valueType.fields(), values);
        return Conversion.record(type.fields(), values);
    }

    /// Gives values without a length or scale that of their field, as an assignment does. PostgreSQL refuses them, but
    /// released versions accept those of CASE and COALESCE.
    private @Nullable Object[] fitted(List<OutputColumn> given, @Nullable Object[] values) {
        @Nullable Object[] fitted = values;
        for (int i = 0; i < (isRow() ? type.fields().size() : 1); i++) {
            SqlType wanted = isRow() ? type.fields().get(i).type() : type.type();
            Object field = values[i];
            if (field != null && wanted.typmod() >= 0 && given.get(i).type().typmod() < 0) {
                fitted = fitted == values ? values.clone() : fitted;
                fitted[i] = TypmodCoercion.coerceToTypmod(wanted, field, false);
            }
        }
        return fitted;
    }

    /// Checks the values of a returned row that go into a field of a domain that they are not of yet.
    ///
    /// @param given empty if the fields of the row are not declared
    private void checkFields(List<OutputColumn> given, @Nullable Object[] values) {
        for (int i = 0; i < type.fields().size(); i++) {
            OutputColumn field = type.fields().get(i);
            long domain = field.declared().domain();
            if (domain != 0 && (i >= given.size() || given.get(i).declared().domain() != domain)) {
                activation.runner().checkDomain(values[i], BodyType.of(field));
            }
        }
    }

    private boolean isRow() {
        return type.type().kind() == TypeKind.RECORD;
    }

    private @Nullable Object outputs() {
        int[] slots = activation.function().outputs();
        if (slots.length == 1 && header.kind() != Header.Kind.PROCEDURE) {
            return activation.valueOf(slots[0]);
        }
        @Nullable Object[] values = new Object[slots.length];
        for (int i = 0; i < slots.length; i++) {
            values[i] = activation.valueOf(slots[i]);
        }
        return Conversion.record(type.fields(), values);
    }

    private static QuorateException notComposite() {
        return mismatch("cannot return non-composite value from function returning composite type");
    }

    private static QuorateException mismatch(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }
}
