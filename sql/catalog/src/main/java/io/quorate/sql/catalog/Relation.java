package io.quorate.sql.catalog;

import io.quorate.sql.catalog.part.RelationColumn;
import java.util.List;

/// What can stand in FROM under a name of its own.
public sealed interface Relation permits TableDescriptor, TablePart, ViewDescriptor, SystemView {
    /// `pg_class.oid`.
    long oid();

    String schema();

    String name();

    /// As messages call it: `table`, `view`.
    String kind();

    /// The columns that users see, in order.
    List<? extends RelationColumn> columns();

    /// The relation whose descriptor and locks cover this one: itself, or the table of a partition in shared storage.
    default Relation stored() {
        return this;
    }

    /// Whether it is a partition of an earlier release, whose rows are in the storage of its table.
    default boolean isSharedPartition() {
        return stored().oid() != oid();
    }

    /// Whether it was declared with PARTITION BY, in whichever form its partitions are stored.
    default boolean hasPartitionKey() {
        return false;
    }
}
