package io.quorate.sql.system.routine;

import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.system.pgcatalog.RoleFamily;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Objects;

/// The rows of pg_proc and pg_aggregate for users' routines.
final class UserRoutines {
    private UserRoutines() {}

    static void procedures(Schema schema, RowSet rows) {
        for (RoutineDescriptor routine : schema.routines()) {
            RoutineDescriptor.Attributes attributes = routine.attributes();
            RowSet.Row row =
                    rows.row()
                            .set("oid", routine.oid())
                            .set("proname", routine.name())
                            .set("prokind", routine.kind().noun().substring(0, 1))
                            .set("proretset", routine.returnsSet())
                            .set("prorettype", routine.typeOid());
            setDeclared(row, routine.oid(), routine.schema(), attributes, schema);
            if (!attributes.settings().isEmpty()) {
                row.set(
                        "proconfig",
                        SqlArray.of(
                                SqlType.TEXT,
                                attributes.settings().stream()
                                        .map(each -> each.name() + "=" + each.value())
                                        .toList()));
            }
            setParameters(row, routine, schema);
            switch (routine.body()) {
                case RoutineDescriptor.Source source ->
                        row.set("prosrc", source.text())
                                .set(
                                        "prolang",
                                        switch (source.language()) {
                                            case RoutineDescriptor.SQL -> Oids.SQL_LANGUAGE;
                                            case RoutineDescriptor.INTERNAL ->
                                                    Oids.INTERNAL_LANGUAGE;
                                            case RoutineDescriptor.NATIVE -> Oids.C_LANGUAGE;
                                            default -> Oids.PLPGSQL_LANGUAGE;
                                        });
                case RoutineDescriptor.Standard standard ->
                        row.set("prosqlbody", String.join("; ", standard.texts()))
                                .set("prolang", Oids.SQL_LANGUAGE);
                case RoutineDescriptor.Aggregation _ ->
                        row.set("prosrc", "aggregate_dummy").set("prolang", Oids.INTERNAL_LANGUAGE);
            }
        }
    }

    /// Sets the columns that ALTER FUNCTION and GRANT change, apart from the name and the settings.
    static void setDeclared(
            RowSet.Row row,
            long oid,
            String namespace,
            RoutineDescriptor.Attributes attributes,
            Schema schema) {
        row.set("pronamespace", Oids.schema(schema, namespace))
                .set("proowner", RoleFamily.owner(schema, oid))
                .set("proacl", RoleFamily.rights(schema, oid, 0))
                .set("procost", (Object) attributes.cost())
                .set("prorows", (Object) attributes.rows())
                .set("prosecdef", attributes.isSecurityDefiner())
                .set("proleakproof", attributes.isLeakproof())
                .set("proisstrict", attributes.isStrict())
                .set("provolatile", String.valueOf(attributes.volatility().code()))
                .set("proparallel", String.valueOf(attributes.parallel()));
    }

    private static void setParameters(RowSet.Row row, RoutineDescriptor routine, Schema schema) {
        List<Parameter> all = routine.parameters();
        List<String> defaults =
                all.stream().map(Parameter::defaultSql).filter(Objects::nonNull).toList();
        row.set("pronargs", routine.inputs().size())
                .set("pronargdefaults", defaults.size())
                .set("proargtypes", SqlArray.vector(SqlType.OID, routine.inputTypes().toArray()))
                .set("proargdefaults", defaults.isEmpty() ? null : String.join(", ", defaults));
        if (routine.isVariadic()) {
            row.set(
                    "provariadic",
                    RoutineFamily.variadicElement(
                            RoutineTypes.of(routine.inputTypes().getLast(), schema)));
        }
        if (all.stream().anyMatch(each -> !each.name().isEmpty())) {
            row.set(
                    "proargnames",
                    SqlArray.of(SqlType.TEXT, all.stream().map(Parameter::name).toList()));
        }
        if (all.stream().anyMatch(each -> each.mode() != RoutineDescriptor.Mode.IN)) {
            row.set(
                            "proallargtypes",
                            SqlArray.of(SqlType.OID, all.stream().map(Parameter::typeOid).toList()))
                    .set(
                            "proargmodes",
                            SqlArray.of(
                                    SqlType.CHAR,
                                    all.stream().map(each -> letter(each.mode())).toList()));
        }
    }

    private static String letter(RoutineDescriptor.Mode mode) {
        return switch (mode) {
            case IN -> "i";
            case OUT -> "o";
            case INOUT -> "b";
            case VARIADIC -> "v";
            case TABLE -> "t";
        };
    }

    static void aggregates(Schema schema, RowSet rows) {
        for (RoutineDescriptor routine : schema.routines()) {
            if (routine.body() instanceof RoutineDescriptor.Aggregation steps) {
                rows.row()
                        .set("aggfnoid", routine.oid())
                        .set("aggkind", "n")
                        .set("aggtransfn", steps.transitionFunction())
                        .set("aggfinalfn", steps.finalFunction())
                        .set("aggcombinefn", steps.combineFunction())
                        .set("aggfinalextra", steps.hasFinalExtra())
                        .set("aggsortop", steps.sortOperator())
                        .set("aggfinalmodify", "r")
                        .set("aggmfinalmodify", "r")
                        .set("aggtranstype", steps.typeOid())
                        .set("agginitval", steps.initial());
            }
        }
    }
}
