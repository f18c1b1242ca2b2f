package io.quorate.sql.ddl.legacy;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The key of a unique index as SQL text.
///
/// @param condition holds for the rows whose keys have to differ
record UniqueKeySql(List<String> values, String condition) {
    /// @param isComputed chooses the columns that their expressions stand for
    /// @param expression prints the expression of such a column
    static UniqueKeySql of(
            TableDescriptor table,
            IndexDescriptor index,
            Predicate<ColumnDescriptor> isComputed,
            Function<ColumnDescriptor, String> expression) {
        Function<Integer, String> valueOf =
                id -> {
                    ColumnDescriptor column = table.columns().get(table.positionOf(id));
                    return isComputed.test(column)
                            ? expression.apply(column)
                            : Identifiers.quote(column.name());
                };
        List<String> values = index.columnIds().stream().map(valueOf).toList();
        List<String> conditions = new ArrayList<>();
        if (index.isPartial()) {
            conditions.add(valueOf.apply(index.predicateId()));
        }
        if (!index.nullsNotDistinct()) {
            conditions.add("num_nulls(" + String.join(", ", values) + ") = 0");
        }
        return new UniqueKeySql(
                values, conditions.isEmpty() ? "true" : String.join(" AND ", conditions));
    }

    /// Returns the query for the keys that several rows of a source have.
    String duplicatesIn(String source) {
        String positions =
                IntStream.rangeClosed(1, values.size())
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(", "));
        return "SELECT %s, count(*) FROM %s WHERE %s GROUP BY %s HAVING count(*) > 1"
                .formatted(String.join(", ", values), source, condition, positions);
    }
}
