package io.quorate.sql.catalog.part;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A partition key with the bounds of its partitions. All conditions are text over the table's
/// columns, and are true or false for every row.
///
/// Only cluster versions 1 and 2 stored it, for partitions that share the storage of their table.
///
/// @param keys expressions over the table's columns
public record Partitioning(Strategy strategy, List<String> keys, List<Partition> partitions) {
    public enum Strategy {
        LIST,
        RANGE,
        HASH
    }

    /// @param columnIds the order of its columns, where it has one of its own; others follow
    /// @param parts how it is parted further; null for one that is not
    /// @param indexes what it knows of the table's indexes; an entry whose index is gone means nothing
    public record Partition(
            long oid,
            String schema,
            String name,
            Bound bound,
            List<Integer> columnIds,
            @Nullable Partitioning parts,
            List<PartitionIndex> indexes) {
        public Partition {
            columnIds = List.copyOf(columnIds);
            indexes = List.copyOf(indexes);
        }

        /// A new partition.
        public Partition(
                long oid,
                String schema,
                String name,
                Bound bound,
                List<Integer> columnIds,
                @Nullable Partitioning parts) {
            this(oid, schema, name, bound, columnIds, parts, List.of());
        }

        public Partition withName(String newSchema, String newName) {
            return new Partition(oid, newSchema, newName, bound, columnIds, parts, indexes);
        }

        Partition withParts(@Nullable Partitioning newParts) {
            return new Partition(oid, schema, name, bound, columnIds, newParts, indexes);
        }

        public Partition renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(Partition::oid, ids::id)
                    .map(Partition::parts, old -> old.renumbered(ids))
                    .mapEach(Partition::indexes, each -> each.renumbered(ids))
                    .build();
        }
    }

    public sealed interface Bound {
        /// What no other takes.
        record Default() implements Bound {}

        /// @param values texts of the key's type; null for NULL
        record In(List<@Nullable String> values) implements Bound {
            public In {
                values = Collections.unmodifiableList(new ArrayList<>(values));
            }
        }

        /// The rows whose hash leaves this remainder.
        record Hash(int modulus, int remainder) implements Bound {}

        /// From the first bound to below the second, compared as rows are.
        record Range(List<Limit> from, List<Limit> to) implements Bound {
            public Range {
                from = List.copyOf(from);
                to = List.copyOf(to);
            }
        }
    }

    /// One value of a bound.
    ///
    /// @param text of the key's type; null for MINVALUE and MAXVALUE
    /// @param side -1 for MINVALUE, 1 for MAXVALUE, 0 for a value
    public record Limit(@Nullable String text, int side) {
        public static final Limit LEAST = new Limit(null, -1);
        public static final Limit GREATEST = new Limit(null, 1);
    }

    public Partitioning {
        keys = List.copyOf(keys);
        partitions = List.copyOf(partitions);
    }

    /// Changes the expressions of the keys of all levels.
    public Partitioning mapKeys(UnaryOperator<String> change) {
        return new Partitioning(
                strategy,
                keys.stream().map(change).toList(),
                partitions.stream()
                        .map(each ->
                                each.withParts(
                                        each.parts() == null ? null : each.parts().mapKeys(change)))
                        .toList());
    }

    /// With every partition changed, however deep it is.
    public Partitioning mapPartitions(UnaryOperator<Partition> change) {
        List<Partition> all = new ArrayList<>();
        for (Partition each : partitions) {
            Partitioning parts = each.parts();
            all.add(
                    change.apply(
                            each.withParts(parts == null ? null : parts.mapPartitions(change))));
        }
        return new Partitioning(strategy, keys, all);
    }

    /// Lists the partitions of all levels, each after its parent.
    public Stream<Partition> all() {
        return partitions.stream()
                .flatMap(each ->
                        Stream.concat(
                                Stream.of(each),
                                Stream.ofNullable(each.parts()).flatMap(Partitioning::all)));
    }

    /// The keys of all levels.
    public List<String> allKeys() {
        Stream<Partitioning> below = all().flatMap(each -> Stream.ofNullable(each.parts()));
        return Stream.concat(keys.stream(), below.flatMap(each -> each.keys.stream())).toList();
    }

    public @Nullable Partition byDefault() {
        for (Partition each : partitions) {
            if (each.bound() instanceof Bound.Default) {
                return each;
            }
        }
        return null;
    }

    /// Reads the text of a bound's value: default formats, and enums by the number that rows hold.
    public static Object value(SqlType type, String text) {
        return TypeText.decode(type, text, SessionFormat.DEFAULT.withNames(new EnumNumbers()));
    }

    private record EnumNumbers() implements ObjectNames {
        @Override
        public @Nullable String nameOf(SqlType type, long oid) {
            return NONE.nameOf(type, oid);
        }

        @Override
        public @Nullable Long oidOf(SqlType type, String name) {
            return type.kind() == TypeKind.ENUM ? Long.valueOf(name) : NONE.oidOf(type, name);
        }
    }

    /// Holds for the rows that a partition with that bound takes, of those that come here.
    public String conditionOf(Bound bound) {
        return switch (bound) {
            case Bound.In in -> inList(in);
            case Bound.Range range -> inRange(range);
            case Bound.Hash _ ->
                    throw Check.unreachable("hash partitions have storage of their own");
            case Bound.Default _ -> {
                String others =
                        partitions.stream()
                                .filter(each -> !(each.bound() instanceof Bound.Default))
                                .map(each -> conditionOf(each.bound()))
                                .collect(Collectors.joining(" OR "));
                yield others.isEmpty() ? "true" : "NOT (" + others + ")";
            }
        };
    }

    private String inList(Bound.In in) {
        String key = "(" + keys.getFirst() + ")";
        List<String> values = new ArrayList<>();
        boolean takesNull = false;
        for (String value : in.values()) {
            if (value == null) {
                takesNull = true;
            } else {
                values.add(literal(value, key));
            }
        }
        String some =
                values.isEmpty()
                        ? "false"
                        : "(" + key + " IS NOT NULL AND " + key + " IN (" + joined(values) + "))";
        return takesNull ? "(" + key + " IS NULL OR " + some + ")" : some;
    }

    private String inRange(Bound.Range range) {
        List<String> parts = new ArrayList<>();
        keys.forEach(key -> parts.add("(" + key + ") IS NOT NULL"));
        parts.add(beyond(range.from(), 0, ">", ">=", -1));
        parts.add(beyond(range.to(), 0, "<", "<", 1));
        parts.removeIf("true"::equals);
        return "(" + String.join(" AND ", parts) + ")";
    }

    /// The keys from `at` on compared with a bound, the first that differs deciding.
    ///
    /// @param last the operator for the last key
    /// @param open the side on which every row is within the bound
    private String beyond(List<Limit> bound, int at, String operator, String last, int open) {
        Limit limit = bound.get(at);
        String text = limit.text();
        if (text == null) {
            return limit.side() == open ? "true" : "false";
        }
        String key = "(" + keys.get(at) + ")";
        if (at == bound.size() - 1) {
            return key + " " + last + " " + literal(text, key);
        }
        return "("
                + key
                + " "
                + operator
                + " "
                + literal(text, key)
                + " OR ("
                + key
                + " = "
                + literal(text, key)
                + " AND "
                + beyond(bound, at + 1, operator, last, open)
                + "))";
    }

    private static String joined(List<String> values) {
        return String.join(", ", values);
    }

    /// A value of the key's type, as bound SQL.
    private static String literal(String text, String key) {
        return "pg_bound.partition_value('" + text.replace("'", "''") + "', " + key + ")";
    }

    public Partitioning renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .mapEach(Partitioning::keys, ids::expression)
                .mapEach(Partitioning::partitions, each -> each.renumbered(ids))
                .build();
    }
}
