package io.quorate.sql.function.resolve;

import io.quorate.common.check.Check;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the data files of this package and joins them with the registered implementations. A row
/// without an implementation is a mistake of the build, found by the first test that runs.
final class Tables {
    private final Registry registry;

    Tables(Registry registry) {
        this.registry = registry;
    }

    /// `oid name arguments variadic result strict volatility set implementation`.
    Map<Integer, Routine> functions() {
        Map<Integer, Routine> functions = new LinkedHashMap<>();
        Map<Integer, Parameters> parameters = parameters();
        List<String[]> rows = new ArrayList<>(ResourceLines.table(Tables.class, "functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "further-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "newer-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "enum-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "large-object-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "monitoring-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "range-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "tsvector-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "text-analysis-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "network-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "extension-functions.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "information-functions.tsv"));
        for (String[] row : rows) {
            SqlFunction.Binding binding =
                    Check.present(registry.functionNamed(row[8]), "implemented: " + row[8]);
            int oid = Integer.parseInt(row[0]);
            SqlFunction function =
                    new SqlFunction(
                            oid,
                            row[1],
                            types(row[2]),
                            row[3].equals("t"),
                            type(row[4]),
                            row[5].equals("t"),
                            Volatility.of(row[6]),
                            row[7].equals("t"),
                            parameters.getOrDefault(oid, Parameters.NONE),
                            binding);
            functions.put(oid, function);
        }
        return functions;
    }

    static List<SupportFunction> supportFunctions() {
        return ResourceLines.table(Tables.class, "support-functions.tsv").stream()
                .map(SupportFunction::of)
                .toList();
    }

    /// `oid names defaults output`.
    private static Map<Integer, Parameters> parameters() {
        Map<Integer, Parameters> parameters = new LinkedHashMap<>();
        for (String[] row : ResourceLines.table(Tables.class, "parameters.tsv")) {
            parameters.put(
                    Integer.parseInt(row[0]),
                    new Parameters(
                            words(row[1]), words(row[2]), row[3].equals("-") ? null : row[3]));
        }
        return parameters;
    }

    private static List<String> words(String list) {
        return list.equals("-") ? List.of() : List.of(list.split(","));
    }

    /// `oid name arguments variadic result`, of ordered-set aggregates also the number of direct
    /// arguments.
    Map<Integer, Routine> aggregates() {
        Map<Integer, Routine> aggregates = new LinkedHashMap<>();
        List<String[]> rows = new ArrayList<>(ResourceLines.table(Tables.class, "aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "ordered-set-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "newer-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "enum-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "json-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "range-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "network-aggregates.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "extension-aggregates.tsv"));
        for (String[] row : rows) {
            AggregateFunction.Factory factory =
                    Check.present(registry.aggregateNamed(row[1]), "implemented: " + row[1]);
            int oid = Integer.parseInt(row[0]);
            aggregates.put(
                    oid,
                    new AggregateFunction(
                            oid,
                            row[1],
                            types(row[2]),
                            row[3].equals("t"),
                            type(row[4]),
                            row.length > 5 ? Integer.parseInt(row[5]) : -1,
                            factory));
        }
        return aggregates;
    }

    /// `oid name arguments result`.
    Map<Integer, Routine> windows() {
        Map<Integer, Routine> windows = new LinkedHashMap<>();
        for (String[] row : ResourceLines.table(Tables.class, "windows.tsv")) {
            int oid = Integer.parseInt(row[0]);
            windows.put(oid, new WindowFunction(oid, row[1], types(row[2]), type(row[3])));
        }
        return windows;
    }

    /// `oid symbol left right result function commutator negator`.
    List<SqlOperator> operators(Map<Integer, Routine> functions) {
        List<SqlOperator> operators = new ArrayList<>();
        List<String[]> rows = new ArrayList<>(ResourceLines.table(Tables.class, "operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "enum-operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "range-operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "tsvector-operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "text-analysis-operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "network-operators.tsv"));
        rows.addAll(ResourceLines.table(Tables.class, "extension-operators.tsv"));
        Map<String, String[]> byOid = new HashMap<>();
        rows.forEach(row -> byOid.put(row[0], row));
        for (String[] row : rows) {
            String[] opposite = byOid.get(row[7]);
            operators.add(
                    new SqlOperator(
                            Integer.parseInt(row[0]),
                            row[1],
                            row[2].equals("-") ? null : type(row[2]),
                            type(row[3]),
                            type(row[4]),
                            functionOf(row, functions),
                            Integer.parseInt(row[6]),
                            opposite == null
                                    ? null
                                    : new SqlOperator.Negator(
                                            Integer.parseInt(opposite[0]),
                                            opposite[1],
                                            functionOf(opposite, functions),
                                            Integer.parseInt(opposite[6]))));
        }
        return operators;
    }

    private static SqlFunction functionOf(String[] operator, Map<Integer, Routine> functions) {
        if (!(functions.get(Integer.parseInt(operator[5])) instanceof SqlFunction function)) {
            throw Check.unreachable("operator " + operator[0] + " has its function");
        }
        return function;
    }

    private static List<SqlType> types(String names) {
        List<SqlType> types = new ArrayList<>();
        for (String name : names.split(",")) {
            if (!name.equals("-")) {
                types.add(type(name));
            }
        }
        return List.copyOf(types);
    }

    private static SqlType type(String name) {
        @Nullable SqlType record = RowTypes.named(name);
        @Nullable SqlType type = record == null ? Types.byNameWithExtensions(name) : record;
        return Check.present(type, "the data files name known types: " + name);
    }
}
