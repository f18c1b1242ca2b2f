package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableExpression.Join;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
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

    /// A column that an item has today.
    ///
    /// @param index among those that it had when the query was defined; -1 for one that came later
    private record Slot(String name, int index) {}

    /// The columns of an item then and now.
    private record Layout(List<String> defined, List<Slot> current) {}

    /// Of the items that have been named.
    private final Map<TableExpression, Layout> layouts = new IdentityHashMap<>();

    ColumnAliases(Node query, List<Source> sources, Resolution resolution, Schema schema) {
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

    /// The inputs of a join come before it.
    ///
    /// @param written how many column aliases the definition gave the item
    Names of(TableExpression element, int written) {
        List<String> defined = resolution.entryOf(element).columnNames();
        Relation relation = resolution.relations.get(element);
        if (relation != null && element instanceof TableReference reference) {
            Names names =
                    ofRelation(
                            relation, sources.get(BoundSql.id(reference.name())), defined, written);
            return noted(element, names, currentNames(relation));
        }
        Set<String> taken = new HashSet<>(defined);
        taken.addAll(pinned);
        List<String> names = new ArrayList<>();
        for (String name : defined) {
            names.add(names.contains(name) ? unique(name, taken) : name);
        }
        if (element instanceof TableExpression.FunctionTable table) {
            return noted(element, new Names(names, ofFunctions(table, names, taken)), names);
        }
        if (element instanceof Join join) {
            return ofJoin(join, names, taken, written);
        }
        return noted(
                element,
                new Names(names, written > 0 || !names.equals(defined) ? names : List.of()),
                names);
    }

    /// The target of a change takes no alias list, so its columns have their current names.
    Names ofTarget(QualifiedName target, Relation relation) {
        List<String> current = currentNames(relation);
        return new Names(
                Arrays.stream(Sources.positions(sources.get(BoundSql.id(target)), relation))
                        .mapToObj(position -> position < 0 ? "" : current.get(position))
                        .toList(),
                List.of());
    }

    /// @param plain the names that the item's columns have without an alias list
    private Names noted(TableExpression element, Names names, List<String> plain) {
        List<Slot> current =
                (names.aliasList().isEmpty() ? plain : names.aliasList())
                        .stream()
                                .map(name -> new Slot(name, names.byIndex().indexOf(name)))
                                .toList();
        layouts.put(element, new Layout(resolution.entryOf(element).columnNames(), current));
        return names;
    }

    /// An alias list goes by position, so it has to follow the columns that the join's inputs have gained and lost.
    private Names ofJoin(Join join, List<String> names, Set<String> taken, int written) {
        List<Slot> current = layoutOf(join).current();
        List<String> plain = current.stream().map(Slot::name).toList();
        List<String> list = new ArrayList<>();
        for (Slot slot : current) {
            list.add(slot.index() < 0 ? unique(slot.name(), taken) : names.get(slot.index()));
        }
        return noted(
                join,
                new Names(names, written > 0 || !list.equals(plain) ? list : List.of()),
                plain);
    }

    /// A join has the columns of USING, then the others of its left and right input.
    private Layout layoutOf(TableExpression element) {
        Layout known = layouts.get(element);
        if (known != null || !(element instanceof Join join)) {
            return Check.present(known, "the inputs of a join are named before it");
        }
        List<String> using =
                resolution.joinColumns.getOrDefault(join, join.using()).stream()
                        .map(Name::text)
                        .toList();
        List<String> defined = new ArrayList<>(using);
        List<Slot> current = new ArrayList<>();
        using.forEach(name -> current.add(new Slot(name, current.size())));
        for (Layout input : List.of(layoutOf(join.left()), layoutOf(join.right()))) {
            Map<Integer, Integer> indexes = new HashMap<>(Map.of(-1, -1));
            for (int i = 0; i < input.defined().size(); i++) {
                if (!using.contains(input.defined().get(i))) {
                    indexes.put(i, defined.size());
                    defined.add(input.defined().get(i));
                }
            }
            for (Slot slot : input.current()) {
                Integer index = indexes.get(slot.index());
                if (index != null) {
                    current.add(new Slot(slot.name(), index));
                }
            }
        }
        return new Layout(defined, current);
    }

    static List<String> currentNames(Relation relation) {
        return Sources.columns(relation, _ -> false).stream()
                .map(StoredQuery.SourceColumn::name)
                .toList();
    }

    private Names ofRelation(Relation relation, Source source, List<String> defined, int written) {
        List<String> current = currentNames(relation);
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
                SqlType type = RoutineTypes.of(source.oid(), schema);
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
