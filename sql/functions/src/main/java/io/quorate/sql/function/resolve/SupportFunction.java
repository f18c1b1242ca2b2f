package io.quorate.sql.function.resolve;

import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.system.TypeFunctions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A function that the catalog refers to, such as `int4in`. Types are told by oid, since `internal` is not among ours.
public record SupportFunction(
        long oid,
        String name,
        List<Long> arguments,
        long result,
        String volatility,
        boolean strict) {
    public SupportFunction {
        arguments = List.copyOf(arguments);
    }

    /// Reads `oid name arguments result volatility strict`.
    static SupportFunction of(String[] row) {
        return new SupportFunction(
                Long.parseLong(row[0]),
                row[1],
                row[2].equals("-")
                        ? List.of()
                        : Stream.of(row[2].split(" ")).map(Long::valueOf).toList(),
                Long.parseLong(row[3]),
                row[4],
                row[5].equals("t"));
    }

    /// The function that statements call; null if they cannot.
    @Nullable SqlFunction callable() {
        List<SqlType> types =
                arguments.stream()
                        .map(each -> Types.builtIn(each.intValue()))
                        .filter(Objects::nonNull)
                        .toList();
        SqlType resultType = Types.builtIn((int) result);
        if (resultType == null || types.isEmpty() || types.size() < arguments.size()) {
            return null;
        }
        Volatility declared = Volatility.of(volatility);
        SqlFunction.Binding binding =
                TypeFunctions.find(
                        name,
                        types.getFirst(),
                        resultType,
                        SettingDependence.isPure((int) oid, declared));
        return binding == null
                ? null
                : new SqlFunction(
                        (int) oid,
                        name,
                        types,
                        false,
                        resultType,
                        strict,
                        declared,
                        false,
                        Parameters.NONE,
                        binding);
    }
}
