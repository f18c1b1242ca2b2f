package io.quorate.sql.stored;

import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.StoredQuery;
import io.quorate.sql.catalog.StoredQuery.Source;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableExpression.Join;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.Trees;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Chooses the column names of a deparsed query. A column is shown under its current name unless the query
/// needs the old one (USING, an alias list, an aliased join) or the current one would be ambiguous.
final class ColumnAliases {
    private final List<Source> sources;
    private final Resolution resolution;
    private final Schema schema;

    /// Names that the query resolves without a table's name.
    private final Set<String> pinned = new HashSet<>();

    /// @param byIndex the name of each column of the [RangeEntry]
    /// @param aliasList to be written after the item's alias; empty if none is needed
    record Names(List<String> byIndex, List<String> aliasList) {}

    ColumnAliases(Query query, List<Source> sources, Resolution resolution, Schema schema) {
        this.sources = sources;
        this.resolution = resolution;
        this.schema = schema;
        Trees.walk(
                query,
                node -> {
                    if (node instanceof Join join) {
                        resolution
                                .joinColumns
                                .getOrDefault(join, join.using())
                                .forEach(name -> pinned.add(name.text()));
                        if (join.alias() != null) {
                            pinned.addAll(resolution.entryOf(join).columnNames());
                        }
                    }
                });
    }

    /// @param written how many column aliases the definition gave the item
    Names of(TableExpression element, int written) {
        List<String> defined = resolution.entryOf(element).columnNames();
        Relation relation = resolution.relations.get(element);
        if (relation != null && element instanceof TableReference reference) {
            return ofRelation(
                    relation, sources.get(BoundSql.id(reference.name())), defined, written);
        }
        Set<String> taken = new HashSet<>(defined);
        taken.addAll(pinned);
        List<String> names = new ArrayList<>();
        for (String name : defined) {
            names.add(names.contains(name) ? unique(name, taken) : name);
        }
        if (element instanceof TableExpression.FunctionTable table) {
            return new Names(names, ofFunctions(table, names, taken));
        }
        return new Names(names, written > 0 || !names.equals(defined) ? names : List.of());
    }

    private Names ofRelation(Relation relation, Source source, List<String> defined, int written) {
        List<String> current =
                Sources.columns(relation, _ -> false).stream()
                        .map(StoredQuery.SourceColumn::name)
                        .toList();
        int[] positions = Sources.positions(source, relation);
        Map<Integer, String> kept = new TreeMap<>();
        for (int i = 0; i < positions.length; i++) {
            if (positions[i] >= 0
                    && (i < written || pinned.contains(defined.get(i)))
                    && !kept.containsValue(defined.get(i))) {
                kept.put(positions[i], defined.get(i));
            }
        }
        Set<String> taken = new HashSet<>(pinned);
        taken.addAll(kept.values());
        List<String> names = new ArrayList<>();
        for (String name : current) {
            String old = kept.get(names.size());
            names.add(old == null ? unique(name, taken) : old);
        }
        return new Names(
                Arrays.stream(positions)
                        .mapToObj(position -> position < 0 ? "" : names.get(position))
                        .toList(),
                names.equals(current) ? List.of() : names);
    }

    /// Follows the attributes that composite result types have gained and lost.
    private List<String> ofFunctions(
            TableExpression.FunctionTable table, List<String> names, Set<String> taken) {
        List<String> list = new ArrayList<>(names);
        for (TableExpression.TableFunction function : table.functions().reversed()) {
            if (BoundSql.read(function.call()) instanceof BoundSql.Expansion expansion) {
                Source source = sources.get(expansion.source());
                SqlType type = BoundSql.type((int) source.oid(), schema);
                List<Integer> positions =
                        Arrays.stream(Sources.positions(source, type)).boxed().toList();
                int first = resolution.firstColumns.getOrDefault(expansion.call(), 0);
                List<String> part = list.subList(first, first + positions.size());
                part.clear();
                for (SqlType.Field field : type.fields()) {
                    int index = positions.indexOf(part.size());
                    part.add(index < 0 ? unique(field.name(), taken) : names.get(first + index));
                }
            }
        }
        return list;
    }

    /// The name, numbered if it is taken; adds the result to `taken`.
    static String unique(String name, Set<String> taken) {
        String candidate = name;
        for (int number = 1; !taken.add(candidate); number++) {
            candidate = name + "_" + number;
        }
        return candidate;
    }
}
