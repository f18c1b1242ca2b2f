package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.ListedTable;
import io.quorate.sql.catalog.Partitioning;
import io.quorate.sql.catalog.Partitioning.Bound;
import io.quorate.sql.catalog.Partitioning.Limit;
import io.quorate.sql.catalog.Partitioning.Partition;
import io.quorate.sql.catalog.Partitioning.Strategy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.HashMap;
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
        for (ListedTable listed : ListedTable.all(schema)) {
            TablePart part = listed.part();
            if (part != null) {
                parent(part.oid(), part.parent(), rows);
            }
            for (IndexDescriptor index : listed.table().indexes()) {
                ListedTable.Origin origin = listed.origins().get(index.oid());
                if (origin != null) {
                    parent(index.oid(), origin.parent(), rows);
                }
            }
        }
    }

    private static void parent(long child, long parent, RowSet rows) {
        rows.row()
                .set("inhrelid", child)
                .set("inhparent", parent)
                .set("inhseqno", 1)
                .set("inhdetachpending", false);
    }

    /// The condition that the rows of a partition fit; null for what is none, or takes every row.
    public static @Nullable String constraint(Definitions definitions, long oid) {
        TablePart part = partOf(definitions.names().schema(), oid);
        if (part == null || part.condition().equals("true")) {
            return null;
        }
        String bound =
                definitions.stored().check(Parser.parseExpression(part.condition()), part.table());
        return definitions.expression(bound, part.table(), false);
    }

    private static void partitioned(Schema schema, RowSet rows) {
        for (TableDescriptor table : schema.tables()) {
            if (table.partitioning() != null) {
                partitioned(table.oid(), table.partitioning(), rows);
            }
        }
        for (TablePart part : schema.parts()) {
            if (part.partition().parts() != null) {
                partitioned(part.oid(), part.partition().parts(), rows);
            }
        }
    }

    private static void partitioned(long oid, Partitioning parts, RowSet rows) {
        Partition rest = parts.byDefault();
        rows.row()
                .set("partrelid", oid)
                .set("partstrat", parts.strategy() == Strategy.LIST ? "l" : "r")
                .set("partnatts", parts.keys().size())
                .set("partdefid", rest == null ? 0 : rest.oid());
    }

    /// As PARTITION BY has it: `RANGE (a, lower(b))`; null for what is not partitioned.
    public static @Nullable String keys(Definitions definitions, long oid) {
        Schema schema = definitions.names().schema();
        Partitioning parts = partsOf(schema, oid);
        TableDescriptor table =
                schema.relation(oid) instanceof TablePart part ? part.table() : schema.table(oid);
        return parts == null
                ? null
                : parts.keys().stream()
                        .map(key ->
                                Deparser.element(definitions.stored().deparse(key, table), false))
                        .collect(Collectors.joining(", ", parts.strategy() + " (", ")"));
    }

    private static @Nullable Partitioning partsOf(Schema schema, long oid) {
        TableDescriptor table = schema.table(oid);
        if (table != null) {
            return table.partitioning();
        }
        TablePart part = partOf(schema, oid);
        return part == null ? null : part.partition().parts();
    }

    private static @Nullable TablePart partOf(Schema schema, long oid) {
        for (TablePart part : schema.parts()) {
            if (part.oid() == oid) {
                return part;
            }
        }
        return null;
    }

    /// The partition itself, then what it is a part of, up to the table.
    public static List<Long> ancestors(Schema schema, long oid) {
        Map<Long, Member> members = members(schema);
        List<Long> all = new ArrayList<>();
        for (Member next = members.get(oid); next != null; next = members.get(next.parent())) {
            all.add(next.oid());
        }
        return all;
    }

    /// Records of `relid`, `parentrelid`, `isleaf` and `level`.
    public static Iterator<List<@Nullable TypedDatum>> tree(Schema schema, long oid) {
        List<List<@Nullable TypedDatum>> all = new ArrayList<>();
        Map<Long, Integer> levels = new HashMap<>();
        for (Member member : members(schema).values()) {
            Integer above = levels.get(member.parent());
            if (above != null || member.oid() == oid) {
                int level = above == null ? 0 : above + 1;
                levels.put(member.oid(), level);
                all.add(
                        List.of(
                                new TypedDatum(SqlType.REGCLASS, member.oid()),
                                new TypedDatum(
                                        SqlType.REGCLASS,
                                        member.parent() == 0 ? null : member.parent()),
                                new TypedDatum(SqlType.BOOL, member.isLeaf()),
                                new TypedDatum(SqlType.INT4, (long) level)));
            }
        }
        return all.iterator();
    }

    /// A table or index that is partitioned or a partition.
    ///
    /// @param parent 0 for a root
    private record Member(long oid, long parent, boolean isLeaf) {}

    /// By oid, each after its parent.
    private static Map<Long, Member> members(Schema schema) {
        Map<Long, Member> members = new LinkedHashMap<>();
        for (ListedTable listed : ListedTable.all(schema)) {
            TableDescriptor table = listed.table();
            TablePart part = listed.part();
            boolean isLeaf = table.partitioning() == null;
            if (part == null && isLeaf) {
                continue;
            }
            members.put(
                    table.oid(), new Member(table.oid(), part == null ? 0 : part.parent(), isLeaf));
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                ListedTable.Origin origin = listed.origins().get(index.oid());
                if (origin != null || !isLeaf) {
                    members.put(
                            index.oid(),
                            new Member(index.oid(), origin == null ? 0 : origin.parent(), isLeaf));
                }
            }
        }
        return members;
    }

    /// For `pg_class.relpartbound`.
    static String storedBound(TablePart part) {
        return bound(part.partition().bound(), (value, _) -> Identifiers.literal(value));
    }

    /// As FOR VALUES has it, in the reader's formats.
    static String bound(TablePart part, Definitions definitions) {
        Partitioning parts =
                Check.present(
                        partsOf(definitions.names().schema(), part.parent()),
                        "a part of something");
        return bound(
                part.partition().bound(),
                (stored, key) -> {
                    SqlType type = definitions.stored().typeOf(parts.keys().get(key), part.table());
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
