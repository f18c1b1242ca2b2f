package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Limit;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// pg_inherits and pg_partitioned_table, and the functions over partitions.
public final class PartitionFamily {
    private PartitionFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_inherits", PartitionFamily::parents);
        contents.ofSchema(PG_CATALOG, "pg_partitioned_table", PartitionFamily::partitioned);
    }

    private static void parents(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            List<Long> parents = table.inheritance().parents();
            for (int i = 0; i < parents.size(); i++) {
                parent(table.oid(), parents.get(i), i + 1, rows);
            }
            for (IndexDescriptor index : table.indexes()) {
                long origin = table.inheritance().originOf(index.oid());
                if (origin != 0) {
                    parent(index.oid(), origin, 1, rows);
                }
            }
        }
    }

    private static void parent(long child, long parent, int number, RowSet rows) {
        rows.row()
                .set("inhrelid", child)
                .set("inhparent", parent)
                .set("inhseqno", number)
                .set("inhdetachpending", false);
    }

    /// The condition that the rows of a partition fit; null for what is none, or takes every row.
    public static @Nullable String constraint(Definitions definitions, long oid) {
        Schema schema = definitions.names().schema();
        TableDescriptor table = schema.table(oid);
        if (table == null) {
            return null;
        }
        List<String> conditions = new ArrayList<>();
        TableDescriptor each = table;
        for (Bound bound = each.inheritance().bound();
                bound != null;
                bound = each.inheritance().bound()) {
            each = parentOf(each, schema);
            conditions.addFirst(condition(definitions, each, bound, table));
        }
        conditions.removeIf(String::isEmpty);
        return conditions.isEmpty()
                ? null
                : conditions.size() == 1
                        ? conditions.getFirst()
                        : "(" + String.join(" AND ", conditions) + ")";
    }

    /// Empty if the bound takes every row.
    private static String condition(
            Definitions definitions, TableDescriptor parent, Bound bound, TableDescriptor table) {
        Partitioning parts = Hierarchy.boundsBelow(parent, definitions.names().schema());
        if (bound instanceof Bound.Hash hash) {
            return "satisfies_hash_partition('%d'::oid, %d, %d, %s)"
                    .formatted(
                            parent.oid(),
                            hash.modulus(),
                            hash.remainder(),
                            parts.keys().stream()
                                    .map(key -> definitions.expression(key, table, false))
                                    .collect(Collectors.joining(", ")));
        }
        String condition = parts.conditionOf(bound);
        return condition.equals("true")
                ? ""
                : String.valueOf(
                        definitions.expression(
                                definitions
                                        .stored()
                                        .check(definitions.stored().parseStored(condition), table),
                                table,
                                false));
    }

    private static void partitioned(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            if (!table.isPartitioned()) {
                continue;
            }
            Partitioning parts = Hierarchy.boundsBelow(table, schema);
            Partition rest = parts.byDefault();
            Object[] numbers =
                    parts.keys().stream()
                            .map(key ->
                                    Parser.parseExpression(key)
                                                    instanceof Expression.ColumnReference column
                                            ? (long)
                                                    Check.present(
                                                                    table.column(column.last()),
                                                                    "a key has columns")
                                                            .id()
                                            : 0L)
                            .toArray();
            rows.row()
                    .set("partrelid", table.oid())
                    .set(
                            "partstrat",
                            switch (parts.strategy()) {
                                case LIST -> "l";
                                case RANGE -> "r";
                                case HASH -> "h";
                            })
                    .set("partnatts", parts.keys().size())
                    .set("partdefid", rest == null ? 0 : rest.oid())
                    .set("partattrs", SqlArray.vector(SqlType.INT2, numbers));
        }
    }

    /// As PARTITION BY has it: `RANGE (a, lower(b))`; null for what is not partitioned.
    public static @Nullable String keys(Definitions definitions, long oid) {
        TableDescriptor table = definitions.names().schema().table(oid);
        Inheritance.Key key = table == null ? null : table.inheritance().key();
        return table == null || key == null
                ? null
                : key.keys().stream()
                        .map(sql ->
                                Deparser.element(definitions.stored().deparse(sql, table), false))
                        .collect(Collectors.joining(", ", key.strategy() + " (", ")"));
    }

    private static TableDescriptor parentOf(TableDescriptor partition, Schema schema) {
        return Check.present(
                schema.table(partition.inheritance().parents().getFirst()),
                "a partition has a parent");
    }

    /// The partition itself, then what it is a part of, up to the table.
    public static List<Long> ancestors(Schema schema, long oid) {
        Map<Long, Member> members =
                members(
                        schema.holderOf(oid) instanceof TableDescriptor table
                                ? Hierarchy.lineage(table, schema)
                                : List.of());
        List<Long> all = new ArrayList<>();
        for (Member next = members.get(oid); next != null; next = members.get(next.parent())) {
            all.add(next.oid());
        }
        return all;
    }

    /// Records of `relid`, `parentrelid`, `isleaf` and `level`.
    public static Iterator<List<@Nullable TypedDatum>> tree(Schema schema, long oid) {
        List<List<@Nullable TypedDatum>> all = new ArrayList<>();
        Map<Long, Member> members = members(schema.tables());
        Map<Long, List<Member>> children =
                members.values().stream().collect(Collectors.groupingBy(Member::parent));
        List<Member> open = members.containsKey(oid) ? List.of(members.get(oid)) : List.of();
        for (long level = 0; !open.isEmpty(); level++) {
            for (Member member : open) {
                all.add(
                        List.of(
                                new TypedDatum(SqlType.REGCLASS, member.oid()),
                                new TypedDatum(
                                        SqlType.REGCLASS,
                                        member.parent() == 0 ? null : member.parent()),
                                new TypedDatum(SqlType.BOOL, member.isLeaf()),
                                new TypedDatum(SqlType.INT4, level)));
            }
            open =
                    open.stream()
                            .flatMap(member ->
                                    children.getOrDefault(member.oid(), List.of()).stream())
                            .toList();
        }
        return all.iterator();
    }

    /// A table or index that is partitioned or a partition.
    ///
    /// @param parent 0 for a root
    private record Member(long oid, long parent, boolean isLeaf) {}

    /// By oid.
    private static Map<Long, Member> members(Collection<TableDescriptor> tables) {
        Map<Long, Member> members = new LinkedHashMap<>();
        for (TableDescriptor table : tables) {
            Inheritance inheritance = table.inheritance();
            boolean isLeaf = inheritance.key() == null;
            if (!inheritance.isPartition() && isLeaf) {
                continue;
            }
            members.put(
                    table.oid(),
                    new Member(
                            table.oid(),
                            inheritance.isPartition() ? inheritance.parents().getFirst() : 0,
                            isLeaf));
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                long origin = inheritance.originOf(index.oid());
                if (origin != 0 || !isLeaf) {
                    members.put(index.oid(), new Member(index.oid(), origin, isLeaf));
                }
            }
        }
        return members;
    }

    /// For `pg_class.relpartbound`.
    static String storedBound(Bound bound) {
        return bound(bound, (value, _) -> Identifiers.literal(value));
    }

    /// As FOR VALUES has it, in the reader's formats; null for what is no partition.
    static @Nullable String bound(long oid, Definitions definitions) {
        Schema schema = definitions.names().schema();
        TableDescriptor table = schema.table(oid);
        Bound own = table == null ? null : table.inheritance().bound();
        if (table == null || own == null) {
            return null;
        }
        List<String> keys = parentOf(table, schema).inheritance().keys();
        return bound(
                own,
                (stored, key) -> {
                    SqlType type = definitions.stored().typeOf(keys.get(key), table);
                    Object value = Partitioning.value(type, stored);
                    String text = TypeText.encode(type, value, definitions.format());
                    boolean isNumber =
                            type.kind() == TypeKind.INT4
                                    ? text.matches("\\d+")
                                    : type.kind() == TypeKind.NUMERIC
                                            && text.matches("\\d+\\.\\d+");
                    return value instanceof Boolean
                            ? value.toString()
                            : isNumber ? text : Identifiers.literal(text);
                });
    }

    /// @param shown prints a stored value, given the index of its key
    private static String bound(Bound bound, BiFunction<String, Integer, String> shown) {
        return switch (bound) {
            case Bound.Default _ -> "DEFAULT";
            case Bound.Hash hash ->
                    "FOR VALUES WITH (modulus "
                            + hash.modulus()
                            + ", remainder "
                            + hash.remainder()
                            + ")";
            case Bound.In in ->
                    in.values().stream()
                            .map(value -> value == null ? "NULL" : shown.apply(value, 0))
                            .collect(Collectors.joining(", ", "FOR VALUES IN (", ")"));
            case Bound.Range range ->
                    "FOR VALUES FROM ("
                            + limits(range.from(), shown)
                            + ") TO ("
                            + limits(range.to(), shown)
                            + ")";
        };
    }

    private static String limits(List<Limit> limits, BiFunction<String, Integer, String> shown) {
        List<String> all = new ArrayList<>();
        for (Limit limit : limits) {
            all.add(
                    limit.text() != null
                            ? shown.apply(limit.text(), all.size())
                            : limit.side() < 0 ? "MINVALUE" : "MAXVALUE");
        }
        return String.join(", ", all);
    }
}
