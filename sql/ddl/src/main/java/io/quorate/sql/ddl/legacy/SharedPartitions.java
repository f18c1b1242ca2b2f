package io.quorate.sql.ddl.legacy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TablePart;
import java.util.Set;

/// Finds the tables in shared storage that a DDL statement needs converted. Their partitions have no DDL of their own, so a
/// statement that treats one apart from its table runs [PartitionUpgrade] first.
public final class SharedPartitions {
    private SharedPartitions() {}

    /// Throws 55000 if a restored schema has a partition whose table is not restored.
    public static void requireNoneLeftOut(String schema, Set<Long> restored, Schema past) {
        for (TablePart part : past.parts()) {
            if (part.schema().equals(schema) && !restored.contains(part.table().oid())) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "partition \"%s\" is stored in table \"%s\", which is not restored"
                                        .formatted(part.name(), part.table().name()))
                        .withHint(
                                "Also restore schema \""
                                        + part.table().schema()
                                        + "\", or the whole database.");
            }
        }
    }
}
