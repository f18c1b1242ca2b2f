package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Protects the partition bounds that hold composite values. A bound is stored as text, with one field for each attribute.
public final class CompositeBounds {
    private CompositeBounds() {}

    /// Throws 0A000 if a bound could not be read with the new definition of a composite type.
    static void requireReadable(SqlType changed, CatalogSession session) {
        requireOfValues(changed, session, CompositeBounds::isReadable);
    }

    /// Throws 0A000 if a bound would lose its meaning with the new columns of a relation's row type.
    public static void requireSameMeaning(SqlType old, SqlType changed, CatalogSession session) {
        if (old.fields().size() != changed.fields().size()) {
            requireReadable(changed, session);
        } else if (!fieldNumbers(old).equals(fieldNumbers(changed))) {
            // The text would still be read, but into other fields.
            requireOfValues(changed, session, (_, _) -> false);
        }
    }

    private static List<Integer> fieldNumbers(SqlType type) {
        return type.fields().stream().map(SqlType.Field::number).toList();
    }

    /// Tests each bound value whose key contains the type, given the key's new type and the value's text.
    private static void requireOfValues(
            SqlType changed, CatalogSession session, BiPredicate<SqlType, String> isValid) {
        Schema schema = session.changes().known();
        for (TableDescriptor table : schema.tables()) {
            List<String> keys = table.inheritance().keys();
            for (int key = 0; key < keys.size(); key++) {
                for (TableDescriptor partition : schema.childrenOf(table)) {
                    List<String> values = candidates(partition.inheritance().bound(), key);
                    SqlType type =
                            values.isEmpty()
                                    ? null
                                    : keyType(keys.get(key), table, changed, session);
                    if (type != null
                            && !values.stream().allMatch(value -> isValid.test(type, value))) {
                        throw inUse(changed, partition);
                    }
                }
            }
        }
    }

    /// Returns the new type of a partition key, or null if it does not contain the changed type.
    private static @Nullable SqlType keyType(
            String key, TableDescriptor table, SqlType changed, CatalogSession session) {
        SqlType type =
                session.definitions()
                        .typeOfIndexed(session.definitions().parseStored(key), false, table);
        return EmbeddedTypes.substituted(type, changed, SqlType.RECORD).equals(type)
                ? null
                : EmbeddedTypes.substituted(type, changed, changed);
    }

    private static boolean isReadable(SqlType type, String value) {
        try {
            Partitioning.value(type, value);
            return true;
        } catch (QuorateException | NumberFormatException unreadable) {
            Cancellation.check();
            return false;
        }
    }

    private static QuorateException inUse(SqlType changed, TableDescriptor partition) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot alter type \"%s\" because the bound of partition \"%s\" uses it"
                                .formatted(changed.name(), partition.name()))
                .withHint("Detach the partition, and attach it again afterwards.");
    }

    /// Returns a bound's values for one key that may contain a composite value, whose text has parentheses.
    private static List<String> candidates(@Nullable Bound bound, int key) {
        Stream<@Nullable String> values =
                switch (bound) {
                    case Bound.In in -> in.values().stream();
                    case Bound.Range range ->
                            Stream.of(range.from(), range.to())
                                    .<@Nullable String>map(limits -> limits.get(key).text());
                    case null, default -> Stream.<@Nullable String>empty();
                };
        return values.<String>flatMap(Stream::ofNullable)
                .filter(text -> text.contains("("))
                .toList();
    }
}
