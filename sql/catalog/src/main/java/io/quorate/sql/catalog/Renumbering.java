package io.quorate.sql.catalog;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Gives the objects of a database new ids, for a copy of it: ids are unique in the cluster. It goes by
/// the names of record components, so that a new kind of descriptor needs nothing here as long as it
/// names its ids as the others do. `RenumberingTest` fails for a number that nobody has classified.
public final class Renumbering {
    /// Lower ids are built in, and the same in every database.
    private static final long FIRST_ASSIGNED = 16_384;

    /// Components that hold the id of an object or of its storage.
    static final Set<String> IDS =
            Set.of(
                    "oid",
                    "arrayOid",
                    "typeOid",
                    "functionOid",
                    "transitionFunction",
                    "finalFunction",
                    "combineFunction",
                    "relationOid",
                    "objectOid",
                    "object",
                    "storage",
                    "counter",
                    "index",
                    "domain",
                    "namespace",
                    "ownerTable",
                    "parents",
                    "origin",
                    "noInherit",
                    "referencedTable",
                    "referencedIndex");

    /// Components that hold an expression as bound SQL, or a list of them.
    private static final Set<String> EXPRESSIONS = Set.of("defaultSql", "expressionSql", "keys");

    private final Map<Long, Long> newIds = new TreeMap<>();

    /// @param roots descriptors, or records of them
    /// @param allocate gives the first of so many unused ids
    public Renumbering(List<Record> roots, IntToLongFunction allocate) {
        Walk collect =
                new Walk(
                        id -> {
                            if (id >= FIRST_ASSIGNED && id < TableDescriptor.ARRAY_OID_OFFSET) {
                                newIds.put(id, id);
                            }
                            return id;
                        },
                        (sql, _) -> sql);
        roots.forEach(collect::record);
        if (!newIds.isEmpty()) {
            // In the same order, which is that of listings and messages.
            long next = allocate.applyAsLong(newIds.size());
            for (Map.Entry<Long, Long> entry : newIds.entrySet()) {
                entry.setValue(next++);
            }
        }
    }

    /// Makes references to an object lead to one that exists already, instead of to a copy.
    public void redirect(long old, long existing) {
        newIds.put(old, existing);
    }

    /// Whether the id, or that of the row type whose array it is, occurs in the descriptors.
    public boolean has(long old) {
        return newIds.containsKey(
                old < TableDescriptor.ARRAY_OID_OFFSET
                        ? old
                        : old - TableDescriptor.ARRAY_OID_OFFSET);
    }

    /// The id of the copy; any other id, such as a built-in one or a role's, stays.
    public long id(long old) {
        long offset = old < TableDescriptor.ARRAY_OID_OFFSET ? 0 : TableDescriptor.ARRAY_OID_OFFSET;
        return newIds.getOrDefault(old - offset, old - offset) + offset;
    }

    /// @param sql renumbers bound SQL, and is told whether that is a query
    @SuppressWarnings("unchecked") // Records are final.
    public <R extends Record> R apply(R root, BiFunction<String, Boolean, String> sql) {
        return (R) new Walk(this::id, sql).record(root);
    }

    private record Walk(LongUnaryOperator ids, BiFunction<String, Boolean, String> sql) {
        Record record(Record record) {
            if (record instanceof SchemaObjects objects) {
                // Its index follows from the copies.
                SchemaObjects copies = SchemaObjects.NONE;
                for (CatalogObject object : objects.all()) {
                    copies = copies.with((CatalogObject) record((Record) object));
                }
                for (RightsDescriptor rights : objects.rights().values()) {
                    copies = copies.with((RightsDescriptor) record(rights));
                }
                for (Map.Entry<CommentTarget, String> comment : objects.comments().entrySet()) {
                    copies =
                            copies.withComment(
                                    (CommentTarget) record(comment.getKey()), comment.getValue());
                }
                return copies;
            }
            return RecordCopy.of(record).map(this::value).build();
        }

        @Nullable Object value(String component, @Nullable Object value) {
            return switch (value) {
                case null -> null;
                case Long id when IDS.contains(component) -> ids.applyAsLong(id);
                case Integer id when IDS.contains(component) -> (int) ids.applyAsLong(id);
                case String text when EXPRESSIONS.contains(component) -> sql.apply(text, false);
                case String text when component.equals("sql") -> sql.apply(text, true);
                case Record record when isDescriptor(record) -> record(record);
                case List<?> list -> list.stream().map(each -> value(component, each)).toList();
                default -> value;
            };
        }

        /// Statistics and the values in them hold no ids.
        private static boolean isDescriptor(Record record) {
            return record instanceof SqlType
                    || record instanceof SqlType.Field
                    || record instanceof Collation
                    || record.getClass().getPackage() == Renumbering.class.getPackage();
        }
    }
}
