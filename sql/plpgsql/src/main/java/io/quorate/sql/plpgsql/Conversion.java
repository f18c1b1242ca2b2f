package io.quorate.sql.plpgsql;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts the values that go to one place: by an assignment cast, or else by way of text. It remembers its last cast.
final class Conversion {
    private @Nullable SqlType lastSource;
    private @Nullable SqlType lastTarget;
    private @Nullable Coercion lastCast;
    private long lastVersion;
    private boolean hasUserCast;

    // The last two types that were found to be equal.
    private @Nullable SqlType equalSource;
    private @Nullable SqlType equalTarget;

    /// @param target not `record`
    @Nullable Object apply(
            @Nullable Object value, SqlType source, BodyType target, BodyRunner runner) {
        Object converted = value;
        boolean makesRows = false;
        if (value != null && !fits(source, target.type())) {
            makesRows =
                    Objects.requireNonNullElse(target.type().element(), target.type())
                            .hasKnownFields();
            if (!target.hasKnownFields() || !(value instanceof List<?>)) {
                converted = cast(value, source, target.type(), runner);
            }
            if (target.hasKnownFields() && converted instanceof List<?> record) {
                converted = row(target, fieldsOf(record), valuesOf(record), runner);
            }
        }
        if (target.domain() != 0 || makesRows) {
            runner.checkDomain(converted, target);
        }
        return converted;
    }

    /// Whether two types are equal. Comparing row types takes long, so the last equal pair is remembered.
    @SuppressWarnings("ReferenceEquality")
    boolean areEqual(SqlType source, SqlType target) {
        if (source != equalSource || target != equalTarget) {
            if (!source.equals(target)) {
                return false;
            }
            equalSource = source;
            equalTarget = target;
        }
        return true;
    }

    private static boolean fits(SqlType source, SqlType target) {
        return source.sameTypeAs(target)
                && (target.typmod() < 0 || target.typmod() == source.typmod())
                && !target.sameTypeAs(SqlType.RECORD)
                // The type may have been altered since the value was made.
                && source.fields().equals(target.fields());
    }

    private @Nullable Object cast(Object value, SqlType source, SqlType target, BodyRunner runner) {
        long version = runner.namesVersion();
        if (source != lastSource || target != lastTarget || version != lastVersion) {
            hasUserCast = runner.assignmentCast(source, target) != null;
            lastCast =
                    Casts.find(
                            hasUserCast ? target.withTypmod(-1) : source,
                            target,
                            CastContext.ASSIGNMENT);
            lastSource = source;
            lastTarget = target;
            lastVersion = version;
        }
        Coercion cast = lastCast;
        if (cast != null) {
            return cast.apply(
                    hasUserCast ? runner.cast(value, source, target) : value,
                    cast.dependsOnSession() ? runner.format() : SessionFormat.DEFAULT);
        }
        return Check.present(
                        Casts.find(SqlType.UNKNOWN, target, CastContext.ASSIGNMENT),
                        "every type is read from text")
                .apply(TypeText.encode(source, value, runner.format()), runner.format());
    }

    /// A row of a type, from values by position. Missing ones are null, and further ones are ignored.
    static List<TypedDatum> row(
            BodyType type,
            List<OutputColumn> columns,
            @Nullable Object[] values,
            BodyRunner runner) {
        List<TypedDatum> row = new ArrayList<>(type.fields().size());
        for (OutputColumn field : type.fields()) {
            int i = row.size();
            boolean isGiven = i < columns.size();
            long domain = field.declared().domain();
            // Such a value was checked when it was made, or is the NULL of an outer join.
            boolean isOfDomain =
                    isGiven && domain != 0 && columns.get(i).declared().domain() == domain;
            row.add(
                    field(
                            isOfDomain ? field.withDeclared(DeclaredType.PLAIN) : field,
                            isGiven ? values[i] : null,
                            isGiven ? columns.get(i).type() : field.type(),
                            runner));
        }
        return row;
    }

    static TypedDatum field(
            OutputColumn field, @Nullable Object value, SqlType source, BodyRunner runner) {
        boolean isReady =
                field.declared().domain() == 0 && (value == null || source.equals(field.type()));
        return new TypedDatum(
                field.name(),
                field.type(),
                isReady
                        ? value
                        : new Conversion().apply(value, source, BodyType.of(field), runner));
    }

    /// A record of a query's row.
    static List<TypedDatum> record(List<OutputColumn> columns, @Nullable Object[] values) {
        List<TypedDatum> record = new ArrayList<>(columns.size());
        for (OutputColumn column : columns) {
            record.add(new TypedDatum(column.name(), column.type(), values[record.size()]));
        }
        return record;
    }

    static List<OutputColumn> fieldsOf(List<?> record) {
        List<OutputColumn> fields = new ArrayList<>(record.size());
        for (Object each : record) {
            TypedDatum datum = (TypedDatum) each;
            fields.add(
                    OutputColumn.computed(
                            Objects.requireNonNullElse(datum.name(), "f" + (fields.size() + 1)),
                            datum.type().kind() == TypeKind.UNKNOWN ? SqlType.TEXT : datum.type()));
        }
        return fields;
    }

    static @Nullable Object[] valuesOf(List<?> record) {
        @Nullable Object[] values = new Object[record.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = ((TypedDatum) record.get(i)).value();
        }
        return values;
    }
}
