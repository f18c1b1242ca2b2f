package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyExpression;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The variables of one call, and the command that it has reached.
final class Activation implements Variables, AutoCloseable {
    private static final BodyType BOOLEAN = BodyType.of(SqlType.BOOL);

    /// The entries of one variable in the arrays below, and a value of a fixed size.
    private static final long SLOT_BYTES = 48;

    private final PlFunction function;
    private final BodyRunner runner;

    // By slot.
    private final @Nullable Object[] values;
    private final @Nullable BodyType[] declared;

    /// The declared type, but for a `record` that of its value.
    private final @Nullable BodyType[] shapes;

    private final long[] valueBytes;

    /// The size of all variables.
    private long variableBytes;

    /// The size of the values that the running commands have computed, such as the array of a FOREACH.
    private long operandBytes;

    /// How much of the two is counted as statement memory.
    private long pinnedBytes;

    /// Of the SQL that runs.
    private @Nullable Names names;

    /// Of the last expression.
    private BodyType lastType = BOOLEAN;

    // The place, for CONTEXT. The line is 0 outside the commands.
    private int line;
    private @Nullable Command command;
    private String phase = "";

    private long rowCount;

    Activation(PlFunction function, BodyRunner runner) {
        this.function = function;
        this.runner = runner;
        int count = function.program().slots().size();
        values = new Object[count];
        declared = new BodyType[count];
        shapes = new BodyType[count];
        valueBytes = new long[count];
        variableBytes = count * SLOT_BYTES;
        for (Slot slot : function.predefined()) {
            declare(slot);
        }
        setFound(false);
    }

    PlFunction function() {
        return function;
    }

    BodyRunner runner() {
        return runner;
    }

    // The place.

    void reach(Command next) {
        command = next;
        line = next.line();
    }

    /// @param during such as `during exception cleanup`
    void reach(int newLine, String during) {
        command = null;
        line = newLine;
        phase = during;
    }

    /// Its line of CONTEXT.
    String place() {
        return ("PL/pgSQL function "
                        + function.signature()
                        + (line == 0 ? " " : " line " + line + " ")
                        + (command == null ? phase : "at " + command.title()))
                .stripTrailing();
    }

    // Expressions and statements.

    /// Its type is [#lastType].
    @Nullable Object evaluate(Fragment fragment) {
        BodyExpression expression = function.expression(fragment, runner);
        names = fragment.names();
        Object value = runner.evaluate(expression, this);
        lastType = expression.type();
        holdOperand(ValueSize.estimate(value));
        return value;
    }

    BodyType lastType() {
        return lastType;
    }

    @Nullable Object evaluate(Fragment fragment, SqlType type) {
        Object value = evaluate(fragment);
        return lastType.type().sameTypeAs(type)
                ? value
                : new Conversion().apply(value, lastType.type(), BodyType.of(type), runner);
    }

    /// NULL does not hold.
    boolean holds(Fragment condition) {
        return Boolean.TRUE.equals(evaluate(condition, SqlType.BOOL));
    }

    /// As its type prints it.
    @Nullable String text(Fragment fragment) {
        Object value = evaluate(fragment);
        String text =
                value == null ? null : TypeText.encode(lastType.type(), value, runner.format());
        holdOperand(value instanceof String ? 0 : ValueSize.estimate(text));
        return text;
    }

    /// Counts a value as statement memory until the running command ends.
    void holdOperand(long bytes) {
        operandBytes += bytes;
        updatePin();
    }

    long operandBytes() {
        return operandBytes;
    }

    /// @param keptBytes the [#operandBytes] of the enclosing commands
    void releaseOperands(long keptBytes) {
        operandBytes = keptBytes;
        updatePin();
    }

    /// Its names are in scope until the next SQL.
    BodyStatement statement(Fragment.Sql sql) {
        names = sql.names();
        return function.statement(sql, runner);
    }

    void setFound(boolean found) {
        values[function.foundSlot()] = found;
    }

    long rowCount() {
        return rowCount;
    }

    void setRowCount(long count) {
        rowCount = count;
    }

    // Variables.

    /// Gives a variable its type and no value.
    void declare(Slot slot) {
        BodyType type = function.typeOf(slot, runner);
        declared[slot.index()] = type;
        shapes[slot.index()] = type;
        store(slot.index(), null);
    }

    /// Gives a parameter a value of its type.
    void bind(int index, @Nullable Object value) {
        Slot slot = function.program().slots().get(index);
        declare(slot);
        if (isRecord(typeOf(slot))) {
            assignRecord(index, value, typeOf(slot));
        } else {
            store(index, value);
        }
    }

    /// For a variable that takes the type of its value.
    void adopt(Slot slot, @Nullable Object value, BodyType type) {
        declared[slot.index()] = type;
        shapes[slot.index()] = type;
        store(slot.index(), value);
    }

    @Nullable Object valueOf(int index) {
        return values[index];
    }

    BodyType typeOf(Slot slot) {
        return Check.present(declared[slot.index()], "a variable in scope is declared");
    }

    /// Of a variable or a field.
    BodyType typeOf(Names.Found target) {
        String field = target.field();
        return field == null
                ? typeOf(target.slot())
                : BodyType.of(
                        shape(target.slot()).fields().get(requireField(target.slot(), field)));
    }

    private BodyType shape(Slot slot) {
        return Check.present(shapes[slot.index()], "a variable in scope is declared");
    }

    private static boolean isRecord(BodyType type) {
        return type.type().sameTypeAs(SqlType.RECORD) && type.fields().isEmpty();
    }

    void assign(Names.Found target, @Nullable Object value, BodyType source) {
        String field = target.field();
        if (field == null) {
            assign(target.slot(), value, source);
            return;
        }
        Slot slot = target.slot();
        int index = requireField(slot, field);
        List<OutputColumn> fields = shape(slot).fields();
        List<Object> row =
                new ArrayList<>(
                        values[slot.index()] instanceof List<?> old
                                ? old
                                : Conversion.record(fields, new Object[fields.size()]));
        row.set(index, Conversion.field(fields.get(index), value, source.type(), runner));
        runner.checkOwnDomain(row, typeOf(slot));
        store(slot.index(), row);
    }

    void assign(Slot slot, @Nullable Object value, BodyType source) {
        if (value == null && slot.isNotNull()) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "null value cannot be assigned to variable \""
                            + slot.name()
                            + "\" declared NOT NULL");
        }
        BodyType type = typeOf(slot);
        if (isRecord(type)) {
            assignRecord(slot.index(), value, source);
        } else {
            store(
                    slot.index(),
                    function.conversionTo(slot).apply(value, source.type(), type, runner));
        }
    }

    private void assignRecord(int index, @Nullable Object value, BodyType source) {
        if (value == null) {
            shapes[index] = declared[index];
        } else if (value instanceof List<?> record) {
            shapes[index] =
                    source.fields().size() == record.size() && !record.isEmpty()
                            ? source
                            : new BodyType(SqlType.RECORD, 0, fieldsOf(record, source));
        } else {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "input of anonymous composite types is not implemented");
        }
        store(index, value);
    }

    private static List<OutputColumn> fieldsOf(List<?> record, BodyType source) {
        List<OutputColumn> fields = Conversion.fieldsOf(record);
        if (source.hidesLocales()) {
            fields.replaceAll(field ->
                    field.withDeclared(
                            DeclaredType.isAnonymous(field.type())
                                    ? DeclaredType.OPAQUE
                                    : Collation.appliesTo(field.type())
                                            ? DeclaredType.PLAIN.withCollation(Derivation.HIDDEN)
                                            : DeclaredType.PLAIN));
        }
        return fields;
    }

    /// Gives a row to one row variable, or its values to several variables.
    ///
    /// @param row null for one of NULLs
    void assignRow(
            List<Names.Found> targets,
            List<OutputColumn> columns,
            @Nullable Object @Nullable [] row) {
        @Nullable Object[] given = row == null ? new Object[columns.size()] : row;
        Slot first = targets.getFirst().slot();
        if (targets.size() == 1 && isRow(targets.getFirst())) {
            BodyType type = typeOf(first);
            if (!isRecord(type)) {
                if (row == null) {
                    // The NULLs of a missing row are not checked against domains.
                    store(
                            first.index(),
                            Conversion.record(type.fields(), new Object[type.fields().size()]));
                    return;
                }
                Object value = Conversion.row(type, columns, given, runner);
                runner.checkOwnDomain(value, type);
                store(first.index(), value);
                return;
            }
            if (shape(first).fields() != columns) {
                shapes[first.index()] = new BodyType(SqlType.RECORD, 0, columns);
            }
            store(first.index(), Conversion.record(columns, given));
            return;
        }
        if (isRow(targets.getFirst())) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "record variable cannot be part of multiple-item INTO list");
        }
        assignEach(targets, columns, given);
    }

    /// Gives each variable one value. Missing values are null, and further ones are ignored.
    void assignEach(
            List<Names.Found> targets, List<OutputColumn> columns, @Nullable Object[] given) {
        for (int i = 0; i < targets.size(); i++) {
            boolean isGiven = i < given.length;
            assign(
                    targets.get(i),
                    isGiven ? given[i] : null,
                    isGiven ? BodyType.of(columns.get(i)) : BOOLEAN);
        }
    }

    boolean isRow(Names.Found target) {
        return target.field() == null && typeOf(target.slot()).type().kind() == TypeKind.RECORD;
    }

    /// Sets a variable to a value of its type.
    void store(int index, @Nullable Object value) {
        values[index] = value;
        long bytes = ValueSize.estimate(value);
        variableBytes += bytes - valueBytes[index];
        valueBytes[index] = bytes;
        updatePin();
    }

    private void updatePin() {
        long change = variableBytes + operandBytes - pinnedBytes;
        if (change >= StatementMemory.LARGE_BYTES) {
            StatementMemory.pin(change);
            pinnedBytes += change;
        } else if (change <= -StatementMemory.LARGE_BYTES) {
            StatementMemory.unpin(-change);
            pinnedBytes += change;
        }
    }

    private int requireField(Slot slot, String name) {
        int index = indexOf(slot, name);
        if (index >= 0) {
            return index;
        }
        if (isRecord(shape(slot))) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "record \"" + slot.name() + "\" is not assigned yet")
                    .withDetail(
                            "The tuple structure of a not-yet-assigned record is indeterminate.");
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_COLUMN,
                "record \"" + slot.name() + "\" has no field \"" + name + "\"");
    }

    private int indexOf(Slot slot, String name) {
        List<OutputColumn> fields = shape(slot).fields();
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    /// A copy of the variables, by slot, and of ROW_COUNT.
    @SuppressWarnings("ArrayRecordComponent") // States are not compared.
    record State(
            @Nullable Object[] values,
            @Nullable BodyType[] declared,
            @Nullable BodyType[] shapes,
            long rowCount) {}

    State state() {
        return new State(values.clone(), declared.clone(), shapes.clone(), rowCount);
    }

    void restore(State state) {
        for (int i = 0; i < values.length; i++) {
            declared[i] = state.declared()[i];
            shapes[i] = state.shapes()[i];
            store(i, state.values()[i]);
        }
        rowCount = state.rowCount();
    }

    long variableBytes() {
        return variableBytes;
    }

    // What the binder asks.

    @Override
    public @Nullable Variable find(List<String> name, boolean isRequired) {
        Names.Found found = Check.present(names, "SQL runs").find(name);
        if (found == null) {
            return null;
        }
        Slot slot = found.slot();
        BodyType shape = shape(slot);
        String field = found.field();
        if (field == null) {
            DeclaredType type =
                    shape.type().sameTypeAs(SqlType.RECORD)
                            ? DeclaredType.ofRecord(shape.fields())
                            : shape.declared();
            return new Variable(slot.index(), Variable.WHOLE, shape.type(), type, shape);
        }
        boolean isOfRow = shape.type().kind() == TypeKind.RECORD;
        int index = isRequired && isOfRow ? requireField(slot, field) : indexOf(slot, field);
        if (index < 0) {
            return null;
        }
        OutputColumn column = shape.fields().get(index);
        return new Variable(slot.index(), index, column.type(), column.declared(), shape);
    }

    @Override
    public @Nullable Variable find(int number) {
        return find(List.of("$" + number), true);
    }

    @Override
    public @Nullable List<SqlType> inputsOf(String routineName) {
        return function.header().name().equals(routineName)
                ? function.header().parameters().stream()
                        .filter(each -> each.isInput())
                        .map(each -> each.type().type())
                        .toList()
                : null;
    }

    @Override
    public Precedence precedence() {
        return function.precedence();
    }

    @Override
    public @Nullable Object[] values() {
        return values;
    }

    @Override
    public @Nullable Object shapeOf(int slot) {
        return shapes[slot];
    }

    @Override
    public void close() {
        StatementMemory.unpin(pinnedBytes);
    }
}
