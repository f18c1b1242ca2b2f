package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Protects the partition bounds that hold composite values. A bound is stored as text, with one field for each attribute.
final class CompositeBounds {
    private CompositeBounds() {}

    /// Throws 0A000 if a bound could not be read with the new definition of a composite type.
    static void requireReadable(SqlType changed, DdlSession session) {
        Schema schema = session.changes().known();
        for (TableDescriptor table : schema.tables()) {
            for (int key = 0; key < table.inheritance().keys().size(); key++) {
                for (TableDescriptor partition : schema.childrenOf(table)) {
                    requireReadable(changed, table, key, partition, session);
                }
            }
        }
    }

    private static void requireReadable(
            SqlType changed,
            TableDescriptor table,
            int key,
            TableDescriptor partition,
            DdlSession session) {
        List<String> values = candidates(partition.inheritance().bound(), key);
        if (values.isEmpty()) {
            return;
        }
        SqlType before =
                session.typeOfIndexed(
                        Parser.parseExpression(table.inheritance().keys().get(key)), false, table);
        if (EmbeddedTypes.substituted(before, changed, SqlType.RECORD).equals(before)) {
            return;
        }
        SqlType after = EmbeddedTypes.substituted(before, changed, changed);
        try {
            values.forEach(value -> Partitioning.value(after, value));
        } catch (QuorateException | NumberFormatException unreadable) {
            Cancellation.check();
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot alter type \"%s\" because the bound of partition \"%s\" uses it"
                                    .formatted(changed.name(), partition.name()))
                    .withHint("Detach the partition, and attach it again afterwards.");
        }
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
