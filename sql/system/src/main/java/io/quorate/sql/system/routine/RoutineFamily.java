package io.quorate.sql.system.routine;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.bind.scope.RevisedCalls;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.function.resolve.SupportFunction;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.RoutineNames;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.List;

/// pg_proc, pg_aggregate, pg_operator and pg_cast: what expressions can call.
public final class RoutineFamily {
    private final Functions functions;

    public RoutineFamily(Functions functions) {
        this.functions = functions;
    }

    public void register(Contents contents) {
        contents.ofSchema(
                PG_CATALOG,
                "pg_proc",
                (schema, rows) -> {
                    routines(schema, rows);
                    UserRoutines.procedures(schema, rows);
                });
        contents.ofSchema(
                PG_CATALOG,
                "pg_aggregate",
                (schema, rows) -> {
                    aggregates(schema, rows);
                    UserRoutines.aggregates(schema, rows);
                });
        contents.ofSchema(PG_CATALOG, "pg_operator", (schema, rows) -> operators(schema, rows));
        contents.ofSchema(PG_CATALOG, "pg_cast", (schema, rows) -> casts(schema, rows));
    }

    private void routines(Schema schema, RowSet rows) {
        RevisedCalls revised = new RevisedCalls(schema);
        for (Routine routine : installed(schema)) {
            List<Long> arguments = new ArrayList<>();
            routine.argumentTypes().forEach(type -> arguments.add((long) type.oid()));
            RowSet.Row row =
                    routine(rows, routine.oid(), routine.name(), arguments)
                            .set(
                                    "provariadic",
                                    routine.variadic()
                                            ? variadicElement(routine.argumentTypes().getLast())
                                            : 0)
                            .set("prorettype", routine.resultType().oid());
            switch (routine) {
                case SqlFunction function -> {
                    parameters(row, function);
                    row.set("prokind", "f")
                            .set("proisstrict", function.strict())
                            .set("proretset", function.returnsSet())
                            .set("prorows", (Object) (function.returnsSet() ? 1000f : 0f))
                            .set(
                                    "provolatile",
                                    String.valueOf(revised.of(function).volatility().code()));
                }
                case AggregateFunction _ -> row.set("prokind", "a").set("provolatile", "i");
                case WindowFunction _ -> row.set("prokind", "w").set("provolatile", "i");
            }
            ExtensionFunction member = ExtensionFunction.find(routine.oid(), schema);
            if (member != null) {
                UserRoutines.setDeclared(
                        row, member.oid(), member.namespace(), member.attributes(), schema);
            }
        }
        for (SupportFunction function : functions.uncallable()) {
            routine(rows, function.oid(), function.name(), function.arguments())
                    .set("prorettype", function.result())
                    .set("prokind", "f")
                    .set("proisstrict", function.strict())
                    .set("provolatile", function.volatility());
        }
    }

    /// Types and modes are said only where there are others than plain inputs.
    private static void parameters(RowSet.Row row, SqlFunction function) {
        List<RoutineNames.Parameter> parameters = RoutineNames.parameters(function);
        row.set("pronargdefaults", function.parameters().defaults().size());
        if (parameters.stream().noneMatch(parameter -> parameter.name() != null)) {
            return;
        }
        row.set(
                "proargnames",
                SqlArray.of(
                        SqlType.TEXT,
                        parameters.stream()
                                .map(each -> each.name() == null ? "" : each.name())
                                .toList()));
        if (parameters.stream().anyMatch(parameter -> parameter.mode() != 'i')) {
            row.set(
                            "proargmodes",
                            SqlArray.of(
                                    SqlType.CHAR,
                                    parameters.stream()
                                            .map(each -> String.valueOf(each.mode()))
                                            .toList()))
                    .set(
                            "proallargtypes",
                            SqlArray.of(
                                    SqlType.OID,
                                    parameters.stream()
                                            .map(each -> (long) each.type().oid())
                                            .toList()));
        }
    }

    private static RowSet.Row routine(RowSet rows, long oid, String name, List<Long> arguments) {
        return rows.row()
                .set("oid", oid)
                .set("proname", name)
                .set("pronamespace", Oids.PG_CATALOG)
                .set("proowner", Oids.SUPERUSER)
                .set("prolang", Oids.INTERNAL_LANGUAGE)
                .set("procost", (Object) 1f)
                .set("proparallel", "s")
                .set("pronargs", arguments.size())
                .set("proargtypes", SqlArray.vector(SqlType.OID, arguments.toArray()))
                .set("prosrc", name);
    }

    /// @param last the type of a variadic parameter
    static long variadicElement(SqlType last) {
        SqlType element = last.element();
        return switch (last.name()) {
            case "anyarray" -> SqlType.ANYELEMENT.oid();
            case "anycompatiblearray" -> SqlType.ANYCOMPATIBLE.oid();
            default -> element == null ? last.oid() : element.oid();
        };
    }

    private void aggregates(Schema schema, RowSet rows) {
        for (Routine routine : installed(schema)) {
            if (routine instanceof AggregateFunction aggregate) {
                rows.row()
                        .set("aggfnoid", routine.oid())
                        .set(
                                "aggkind",
                                aggregate.isHypothetical()
                                        ? "h"
                                        : aggregate.isOrderedSet() ? "o" : "n")
                        .set("aggnumdirectargs", Math.max(0, aggregate.directArguments()));
            }
        }
    }

    private void operators(Schema schema, RowSet rows) {
        for (SqlOperator operator : functions.operators().all()) {
            SqlType left = operator.left();
            if (!isInstalled(operator.function(), schema)) {
                continue;
            }
            rows.row()
                    .set("oid", operator.oid())
                    .set("oprname", operator.symbol())
                    .set("oprnamespace", Oids.PG_CATALOG)
                    .set("oprowner", Oids.SUPERUSER)
                    .set("oprkind", left == null ? "l" : "b")
                    .set("oprleft", left == null ? 0 : left.oid())
                    .set("oprright", operator.right().oid())
                    .set("oprresult", operator.resultType().oid())
                    .set("oprcom", operator.commutatorOid())
                    .set("oprnegate", operator.negatorOid())
                    .set("oprcode", operator.function().oid());
        }
        OperatorRows.operators(schema, rows);
    }

    /// Built-in casts are computed here, not called: they have no function.
    private static void casts(Schema schema, RowSet rows) {
        long oid = 10_000;
        for (Casts.CastRow cast : Casts.all()) {
            if (!areInstalled(List.of(cast.source(), cast.target()), schema)) {
                continue;
            }
            rows.row()
                    .set("oid", oid++)
                    .set("castsource", cast.source().oid())
                    .set("casttarget", cast.target().oid())
                    .set("castcontext", contextCode(cast.context()))
                    .set("castmethod", String.valueOf(cast.method()));
        }
        OperatorRows.casts(schema, rows);
    }

    static String contextCode(CastContext context) {
        return switch (context) {
            case IMPLICIT -> "i";
            case ASSIGNMENT -> "a";
            case EXPLICIT -> "e";
        };
    }

    private List<Routine> installed(Schema schema) {
        return functions.all().stream()
                .filter(each ->
                        isInstalled(each, schema) && LaterBuiltIns.isListed(each.oid(), schema))
                .toList();
    }

    private static boolean isInstalled(Routine routine, Schema schema) {
        List<String> name = List.of(routine.name());
        return AvailableExtension.provides(routine.oid(), schema)
                && (AvailableExtension.neededBy(name) == null
                        || AvailableExtension.providing(name, schema) != null)
                && areInstalled(routine.argumentTypes(), schema);
    }

    /// False if one is the type of an extension that the database lacks.
    private static boolean areInstalled(List<SqlType> types, Schema schema) {
        return types.stream()
                .allMatch(
                        type -> !ExtensionTypes.has(type.oid()) || schema.type(type.oid()) != null);
    }
}
