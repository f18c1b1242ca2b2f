package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.Chance;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names, values and conditions. A `qualifier` is empty or an alias with its dot.
record Fragments(Chance random) {
    /// Sometimes without the schema, so that `search_path` decides.
    String name(Table table) {
        return random.in100(30) ? table.name().replace("one.", "") : table.name();
    }

    String maybe(int percent, String text) {
        return random.in100(percent) ? text : "";
    }

    /// Between one and `max` different columns.
    List<Column> some(List<Column> columns, int max) {
        return Stream.generate(() -> random.oneOf(columns))
                .limit(1 + random.below(max))
                .distinct()
                .toList();
    }

    static String list(List<Column> columns, Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }

    static String names(List<Column> columns) {
        return list(columns, Column::name);
    }

    /// For VALUES and SET.
    String constant(Column column) {
        if (column.generated()) {
            return "DEFAULT";
        }
        return random.in100(column.inPrimaryKey() ? 1 : 12)
                ? random.oneOf("NULL", "DEFAULT")
                : column.family().literal(random);
    }

    String value(Family family, Table source, String qualifier) {
        List<Column> candidates = source.columnsOf(family);
        if (candidates.isEmpty()) {
            return family.literal(random);
        }
        String operand = qualifier + random.oneOf(candidates).name();
        return random.in100(35) ? operand : family.operation(random, operand);
    }

    String condition(Table table, String qualifier) {
        Column column = random.oneOf(table.columns());
        Family family = column.family();
        String name = qualifier + column.name();
        String operator = random.oneOf(" = ", " <> ", " <> ", " < ", " <= ", " > ", " >= ");
        return switch (random.below(10)) {
            case 0 -> name + random.oneOf(" IS NULL", " IS NOT NULL");
            case 1 ->
                    name
                            + maybe(30, " NOT")
                            + " IN ("
                            + family.literal(random)
                            + ", "
                            + family.literal(random)
                            + ")";
            case 2 ->
                    "("
                            + condition(table, qualifier)
                            + random.oneOf(" AND ", " OR ")
                            + condition(table, qualifier)
                            + ")";
            case 3 -> family.operation(random, name) + operator + family.literal(random);
            case 4 -> name + operator + value(family, table, qualifier);
            case 5 -> name + " = " + family.literal(random);
            default -> name + operator + family.literal(random);
        };
    }
}
