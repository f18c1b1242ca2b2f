package io.quorate.sql.routine;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Makes a SQL routine's result of the rows of its last statement, by assignment casts.
final class SqlResult {
    private final TypedRoutine routine;
    private final @Nullable List<OutputColumn> columns;
    private final SqlType type;
    private final BiFunction<SqlType, SqlType, @Nullable CastDescriptor> casts;

    /// Whether the only column is the result, rather than a field of it.
    private final boolean isWhole;

    /// One for each column; none where the values stay as they are.
    private final List<Coercion> coercions = new ArrayList<>();

    /// Throws 42P13 if the columns do not fit.
    ///
    /// @param columns null if the statement returns no rows
    /// @param casts finds a user's assignment cast
    SqlResult(
            TypedRoutine routine,
            @Nullable List<OutputColumn> columns,
            BiFunction<SqlType, SqlType, @Nullable CastDescriptor> casts) {
        this.casts = casts;
        this.routine = routine;
        this.columns = columns;
        type = routine.result().type();
        isWhole = columns != null && columns.size() == 1 && isWhole(columns.getFirst().type());
        if (type.kind() == TypeKind.VOID) {
            return;
        }
        if (columns == null) {
            throw mismatch(
                    "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
        }
        if (type.kind() != TypeKind.RECORD) {
            if (!isWhole) {
                throw mismatch("Final statement must return exactly one column.");
            }
            SqlType actual = columns.getFirst().type();
            coercions.add(
                    coercion(actual, type, () -> "Actual return type is " + shown(actual) + "."));
        } else if (!isWhole && type.hasKnownFields()) {
            addFields(columns.stream().map(OutputColumn::type).toList(), coercions);
        }
    }

    private boolean isWhole(SqlType column) {
        if (type.kind() != TypeKind.RECORD) {
            return type.kind() != TypeKind.VOID || column.kind() == TypeKind.VOID;
        }
        boolean isOnlyField =
                type.fields().size() == 1 && type.fields().getFirst().type().sameTypeAs(column);
        return column.kind() == TypeKind.RECORD
                && !isOnlyField
                && routine.descriptor().kind() != RoutineDescriptor.Kind.PROCEDURE
                && (column.sameTypeAs(type)
                        || column.sameTypeAs(SqlType.RECORD)
                        || type.sameTypeAs(SqlType.RECORD));
    }

    private void addFields(List<SqlType> actual, List<Coercion> found) {
        List<SqlType.Field> fields = type.fields();
        for (int i = 0; i < actual.size(); i++) {
            if (i == fields.size()) {
                throw mismatch("Final statement returns too many columns.");
            }
            SqlType given = actual.get(i);
            SqlType wanted = fields.get(i).type();
            int number = i + 1;
            found.add(
                    coercion(
                            given,
                            wanted,
                            () ->
                                    "Final statement returns "
                                            + shown(given)
                                            + " instead of "
                                            + shown(wanted)
                                            + " at column "
                                            + number
                                            + "."));
        }
        if (actual.size() < fields.size()) {
            throw mismatch("Final statement returns too few columns.");
        }
    }

    private Coercion coercion(SqlType actual, SqlType wanted, Supplier<String> otherwise) {
        CastDescriptor own = casts.apply(actual, wanted);
        if (own != null) {
            // Rows are converted while the statement runs, when no other function can.
            if (own.function() != 0 || wanted.typmod() >= 0) {
                throw mismatch(otherwise.get()).withHint("Apply the user-defined cast explicitly.");
            }
            return Casts.inOut(actual, wanted);
        }
        Coercion coercion = Casts.find(actual, wanted, CastContext.ASSIGNMENT);
        if (coercion == null) {
            throw mismatch(otherwise.get());
        }
        return coercion;
    }

    boolean isFor(@Nullable List<OutputColumn> others) {
        return Objects.equals(columns, others);
    }

    /// Whether the rows are no result: the routine returns `void`, and they are something else.
    boolean isDiscarded() {
        return type.kind() == TypeKind.VOID && !isWhole;
    }

    @Nullable Object valueOf(@Nullable Object[] row, SessionFormat format) {
        if (isWhole) {
            if (row[0] == null) {
                return null;
            }
            return !coercions.isEmpty()
                    ? coercions.getFirst().apply(row[0], format)
                    : row[0] instanceof List<?> record && type.hasKnownFields()
                            ? converted(record, format)
                            : row[0];
        }
        if (type.hasKnownFields()) {
            return record(row, coercions, format);
        }
        List<OutputColumn> named = Check.present(columns, "it has rows");
        return IntStream.range(0, row.length)
                .mapToObj(i -> new TypedDatum(named.get(i).name(), named.get(i).type(), row[i]))
                .toList();
    }

    /// The fields of an anonymous record are known only from its value.
    private Object converted(List<?> record, SessionFormat format) {
        List<Coercion> ways = new ArrayList<>();
        addFields(record.stream().map(field -> ((TypedDatum) field).type()).toList(), ways);
        return record(
                record.stream().map(field -> ((TypedDatum) field).value()).toArray(), ways, format);
    }

    private Object record(@Nullable Object[] values, List<Coercion> ways, SessionFormat format) {
        List<TypedDatum> record = new ArrayList<>(values.length);
        for (int i = 0; i < values.length; i++) {
            SqlType.Field field = type.fields().get(i);
            record.add(
                    new TypedDatum(
                            field.name(),
                            field.type(),
                            values[i] == null ? null : ways.get(i).apply(values[i], format)));
        }
        return record;
    }

    static boolean hasDomains(TypedRoutine routine) {
        for (TypedRoutine.Parameter parameter : routine.parameters()) {
            if (parameter.mode().isOutput() && parameter.type().domain() != 0) {
                return true;
            }
        }
        return routine.result().domain() != 0;
    }

    static boolean hasFieldDomains(TypedRoutine routine) {
        for (OutputColumn field : routine.result().fields()) {
            if (field.declared().domain() != 0) {
                return true;
            }
        }
        return false;
    }

    /// Whether a column goes into a field of a domain that it is not of yet.
    boolean convertsToDomains() {
        return IntStream.range(0, routine.result().fields().size())
                .anyMatch(this::convertsToDomain);
    }

    private boolean convertsToDomain(int field) {
        long domain = routine.result().fields().get(field).declared().domain();
        return domain != 0
                && !isWhole
                && columns != null
                && columns.get(field).declared().domain() != domain;
    }

    void checkDomains(@Nullable Object value, BodyRunner runner) {
        List<OutputColumn> declared = routine.result().fields();
        for (int i = 0; i < declared.size(); i++) {
            if (convertsToDomain(i) && value instanceof List<?> row) {
                runner.checkDomain(((TypedDatum) row.get(i)).value(), BodyType.of(declared.get(i)));
            }
        }
        if (routine.result().domain() != 0) {
            runner.checkDomain(value, routine.result());
        } else if (value instanceof List<?> record && hasDomains(routine)) {
            Iterator<?> fields = record.iterator();
            for (TypedRoutine.Parameter parameter : routine.parameters()) {
                if (parameter.mode().isOutput()
                        && fields.next() instanceof TypedDatum field
                        && parameter.type().domain() != 0) {
                    runner.checkDomain(field.value(), parameter.type());
                }
            }
        }
    }

    private QuorateException mismatch(String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_FUNCTION_DEFINITION,
                        "return type mismatch in function declared to return " + shown(type))
                .withDetail(detail);
    }

    private static String shown(SqlType type) {
        return type.withTypmod(-1).format();
    }
}
