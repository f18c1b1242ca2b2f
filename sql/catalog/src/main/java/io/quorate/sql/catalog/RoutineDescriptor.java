package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.function.Volatility;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A user's function, procedure or aggregate. It refers to types by oid, so it need not change with them;
/// [RoutineTypes] resolves those.
///
/// @param typeOid the result type. It is `record` for several output parameters, and void for a procedure that has none
public record RoutineDescriptor(
        long oid,
        String schema,
        String name,
        Kind kind,
        List<Parameter> parameters,
        long typeOid,
        boolean returnsSet,
        Body body,
        Attributes attributes)
        implements CatalogObject.InSchema {

    public static final float DEFAULT_COST = 100;
    public static final float DEFAULT_ROWS = 1_000;

    public static final String SQL = "sql";
    public static final String PLPGSQL = "plpgsql";
    public static final String INTERNAL = "internal";

    /// The language of an extension's function whose source names a built-in implementation.
    public static final String NATIVE = "c";

    public RoutineDescriptor {
        parameters = List.copyOf(parameters);
    }

    /// The order is that of the stored numbers.
    public enum Kind {
        FUNCTION,
        PROCEDURE,
        AGGREGATE;

        /// As messages call it.
        public String noun() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The order is that of the stored numbers.
    public enum Mode {
        IN,
        OUT,
        INOUT,
        VARIADIC,
        /// A column of `RETURNS TABLE`.
        TABLE;

        public boolean isInput() {
            return this == IN || this == INOUT || this == VARIADIC;
        }

        public boolean isOutput() {
            return this == OUT || this == INOUT || this == TABLE;
        }
    }

    /// @param name empty if it has none
    /// @param defaultSql bound SQL
    public record Parameter(String name, Mode mode, long typeOid, @Nullable String defaultSql) {
        public Parameter renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(Parameter::typeOid, ids::id)
                    .map(Parameter::defaultSql, ids::expression)
                    .build();
        }
    }

    public sealed interface Body {
        Body renumbered(IdMap ids);
    }

    /// A body in a string, whose names are resolved when it runs.
    public record Source(String language, String text) implements Body {
        @Override
        public Source renumbered(IdMap ids) {
            return this;
        }
    }

    /// A `RETURN` or `BEGIN ATOMIC` body.
    ///
    /// @param isBound false for the form of cluster version 3, which has names in the place of range tables
    /// @param statements for `RETURN x` the query `SELECT x`
    /// @param uses what they depend on
    public record Standard(
            boolean isReturn, boolean isBound, List<StoredQuery> statements, List<Use> uses)
            implements Body {
        public Standard {
            statements = List.copyOf(statements);
            uses = List.copyOf(uses);
        }

        public List<String> texts() {
            return statements.stream().map(StoredQuery::sql).toList();
        }

        @Override
        public Standard renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .mapEach(Standard::statements, each -> each.renumbered(ids))
                    .mapEach(Standard::uses, each -> new Use(ids.id(each.object), each.column))
                    .build();
        }
    }

    /// @param column the number of a column; 0 for the object itself
    public record Use(long object, int column) {}

    /// How an aggregate is computed.
    ///
    /// @param typeOid of the state
    /// @param finalFunction 0 if the state is the result
    /// @param combineFunction 0 for none; kept for the catalog, since these aggregates run in one place
    /// @param initial the text of the first state; null for NULL
    /// @param hasFinalExtra whether the final function also takes a NULL for each argument
    /// @param sortOperator 0 for none; only the catalog shows it
    public record Aggregation(
            long transitionFunction,
            long typeOid,
            long finalFunction,
            long combineFunction,
            @Nullable String initial,
            boolean hasFinalExtra,
            long sortOperator)
            implements Body {
        @Override
        public Aggregation renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(Aggregation::transitionFunction, ids::id)
                    .map(Aggregation::typeOid, ids::id)
                    .map(Aggregation::finalFunction, ids::id)
                    .map(Aggregation::combineFunction, ids::id)
                    .map(Aggregation::sortOperator, ids::id)
                    .build();
        }
    }

    /// What ALTER FUNCTION can change.
    ///
    /// @param parallel the letter of `pg_proc.proparallel`
    /// @param rows the estimated size of a set; 0 for other results
    /// @param settings in force during a call
    public record Attributes(
            Volatility volatility,
            boolean isStrict,
            boolean isSecurityDefiner,
            boolean isLeakproof,
            char parallel,
            float cost,
            float rows,
            List<Setting> settings) {
        public Attributes {
            settings =
                    settings.stream()
                            .filter(each -> !RemovedSettings.contains(each.name()))
                            .toList();
        }
    }

    public record Setting(String name, String value) {}

    /// The parameters that identify it among its overloads.
    public List<Parameter> inputs() {
        return parameters.stream().filter(each -> each.mode().isInput()).toList();
    }

    public List<Parameter> outputs() {
        return parameters.stream().filter(each -> each.mode().isOutput()).toList();
    }

    public List<Long> inputTypes() {
        return inputs().stream().map(Parameter::typeOid).toList();
    }

    public boolean isVariadic() {
        return parameters.stream().anyMatch(each -> each.mode() == Mode.VARIADIC);
    }

    public boolean returnsTrigger() {
        return typeOid == RoutineTypes.TRIGGER.oid();
    }

    /// Whether its parameters have the collation of the arguments. A standard body was bound when it was created.
    public boolean takesCollationOfCall() {
        return !(body instanceof Standard);
    }

    /// Whether it constructs a user's range or multirange. Its source is then the name of a built-in implementation.
    public boolean isConstructor() {
        return body instanceof Source source && source.language().equals(INTERNAL);
    }

    public boolean hasBoundBody() {
        return body instanceof Standard standard && standard.isBound();
    }

    public String language() {
        return switch (body) {
            case Source source -> source.language();
            case Standard _ -> SQL;
            case Aggregation _ -> INTERNAL;
        };
    }

    @Override
    public String noun() {
        return kind.noun();
    }

    @Override
    public RoutineDescriptor withName(String newSchema, String newName) {
        return new RoutineDescriptor(
                oid, newSchema, newName, kind, parameters, typeOid, returnsSet, body, attributes);
    }

    public RoutineDescriptor withBody(Body newBody) {
        return new RoutineDescriptor(
                oid, schema, name, kind, parameters, typeOid, returnsSet, newBody, attributes);
    }

    public RoutineDescriptor withAttributes(Attributes newAttributes) {
        return new RoutineDescriptor(
                oid, schema, name, kind, parameters, typeOid, returnsSet, body, newAttributes);
    }

    @Override
    public RoutineDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(RoutineDescriptor::oid, ids::id)
                .mapEach(RoutineDescriptor::parameters, each -> each.renumbered(ids))
                .map(RoutineDescriptor::typeOid, ids::id)
                .map(RoutineDescriptor::body, old -> old.renumbered(ids))
                .build();
    }
}
