package io.quorate.sql.algebra;

import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index expression or partition key, with the collation that it derives.
public record CollatedValue(Expr value, Derivation collation) {
    public static List<Expr> values(List<CollatedValue> keys) {
        return keys.stream().map(CollatedValue::value).toList();
    }

    /// The bounds of partitions by these keys.
    public static PartitionMap map(
            Partitioning.Strategy strategy,
            List<CollatedValue> keys,
            List<Partitioning.Bound> bounds) {
        List<@Nullable Collation> collations = new ArrayList<>();
        keys.forEach(key -> collations.add(key.collation().result()));
        return new PartitionMap(
                strategy,
                keys.stream().map(key -> key.value().type()).toList(),
                collations,
                bounds);
    }
}
