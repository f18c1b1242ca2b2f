package io.quorate.sql.session.prepared;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.StringJoiner;

/// The query that stands for a FunctionCall message.
///
/// @param parameterTypes the oids of the function's declared types, which select it among its overloads
public record FunctionCallQuery(String sql, List<Integer> parameterTypes) {
    public static FunctionCallQuery of(int oid, Functions builtIns, Schema schema) {
        Routine builtIn = builtIns.byOid(oid);
        if (builtIn != null) {
            requireScalar(
                    builtIn instanceof SqlFunction function && !function.returnsSet(),
                    builtIn.name());
            return of(
                    Schema.PG_CATALOG,
                    builtIn.name(),
                    builtIn.argumentTypes().stream().map(SqlType::oid).toList(),
                    builtIn.variadic());
        }
        RoutineDescriptor routine = schema.routine(oid);
        if (routine == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "function with OID " + Integer.toUnsignedString(oid) + " does not exist");
        }
        requireScalar(
                routine.kind() == RoutineDescriptor.Kind.FUNCTION && !routine.returnsSet(),
                routine.name());
        return of(
                routine.schema(),
                routine.name(),
                routine.inputTypes().stream().map(Long::intValue).toList(),
                routine.isVariadic());
    }

    private static FunctionCallQuery of(
            String schema, String name, List<Integer> types, boolean isVariadic) {
        StringJoiner sql =
                new StringJoiner(
                        ", ", "SELECT " + Identifiers.quote(List.of(schema, name)) + "(", ")");
        for (int i = 1; i <= types.size(); i++) {
            sql.add((isVariadic && i == types.size() ? "VARIADIC $" : "$") + i);
        }
        return new FunctionCallQuery(sql.toString(), types);
    }

    private static void requireScalar(boolean isScalar, String name) {
        if (!isScalar) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot call function \"" + name + "\" via fastpath interface");
        }
    }
}
