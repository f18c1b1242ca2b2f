package io.quorate.sql.access;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the role that runs an object's stored code when no client's write does.
///
/// That is the object's owner, unless the object is a table whose relatives have other owners. A
/// table inherits checks, generated columns, indexes, triggers and partition keys from its
/// ancestors, and a write to a partitioned table runs the code of its partitions. So each of those
/// owners may have written the code, and none of them may gain a privilege when it runs.
public final class CodeRole {
    private CodeRole() {}

    /// Returns the owner whose privileges all the other owners have, or [Principal#NOBODY] if there
    /// is no such owner.
    public static long of(long object, Schema schema) {
        TableDescriptor table = schema.table(object);
        if (table == null || (table.inheritance().parents().isEmpty() && !table.isPartitioned())) {
            return schema.ownerOf(object);
        }
        Set<Long> owners = new LinkedHashSet<>();
        Hierarchy.withPartitions(table, schema).forEach(each -> owners.add(each.ownerIn(schema)));
        Hierarchy.ancestors(table, schema).forEach(each -> owners.add(each.ownerIn(schema)));
        for (long candidate : owners) {
            if (owners.stream()
                    .allMatch(other ->
                            other == candidate
                                    || Principal.of(schema, other).hasPrivilegesOf(candidate))) {
                return candidate;
            }
        }
        return Principal.NOBODY;
    }

    /// Runs an object's code, and adds a hint if it lacks a privilege because it does not run as
    /// the object's owner.
    public static <T extends @Nullable Object> T withHint(
            long object, Schema schema, Supplier<T> code) {
        try {
            return code.get();
        } catch (QuorateException error) {
            TableDescriptor table = schema.table(object);
            if (error.sqlState().equals(ErrorCode.INSUFFICIENT_PRIVILEGE.sqlState())
                    && error.hint() == null
                    && table != null
                    && of(object, schema) != table.ownerIn(schema)) {
                throw error.withHint(
                        "Table \"%s\" and its partitions or parents have different owners, so its code runs with the privileges that they share. Give them one owner."
                                .formatted(table.name()));
            }
            throw error;
        }
    }
}
