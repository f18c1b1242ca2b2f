package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// How an index of a table appears on one of its partitions, which has no indexes of its own in storage.
public sealed interface PartitionIndex {
    /// The oid of the table's index.
    long index();

    /// The constraint that an index was created for.
    enum Constraint {
        NONE,
        UNIQUE,
        PRIMARY_KEY
    }

    /// An index that was created on the partition: a partial index whose predicate begins with the bound.
    ///
    /// @param boundConjuncts how many conjuncts of the predicate are the bound's
    record Own(long index, int boundConjuncts, Constraint constraint) implements PartitionIndex {}

    /// The name and oid that the partition has for an index of a table or partition above it. Without
    /// this entry they are derived.
    record Inherited(long index, long oid, String name) implements PartitionIndex {}

    default PartitionIndex renumbered(IdMap ids) {
        return switch (this) {
            case Own own -> new Own(ids.id(own.index), own.boundConjuncts, own.constraint);
            case Inherited named ->
                    new Inherited(ids.id(named.index), ids.id(named.oid), named.name);
        };
    }
}
