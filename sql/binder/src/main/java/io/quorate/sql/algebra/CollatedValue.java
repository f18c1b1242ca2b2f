package io.quorate.sql.algebra;

import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index expression or partition key, with the collation that it derives.
///
/// @param ofDatabase the default locale; null for none
public record CollatedValue(Expr value, Derivation collation, @Nullable IcuLocale ofDatabase) {
    /// See [Collation#effective].
    public @Nullable Collation effective() {
        return Collation.effective(value.type(), collation.result(), ofDatabase);
    }

    public static List<Expr> values(List<CollatedValue> keys) {
        return keys.stream().map(CollatedValue::value).toList();
    }

    /// The bounds of partitions by these keys.
    public static PartitionMap map(
            Partitioning.Strategy strategy,
            List<CollatedValue> keys,
            List<Partitioning.Bound> bounds) {
        List<@Nullable Collation> collations = new ArrayList<>();
        keys.forEach(key -> collations.add(key.effective()));
        return new PartitionMap(
                strategy,
                keys.stream().map(key -> key.value().type()).toList(),
                collations,
                bounds);
    }
}
