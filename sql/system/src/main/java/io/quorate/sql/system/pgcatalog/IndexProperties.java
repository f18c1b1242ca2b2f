package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.system.view.Oids;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `pg_indexam_has_property`, `pg_index_has_property` and `pg_index_column_has_property`. Each gives null for an unknown
/// object, and for a property of another level.
public final class IndexProperties {
    private IndexProperties() {}

    public static @Nullable Boolean ofMethod(long method, String property) {
        if (method != Oids.BTREE
                && method != AccessMethods.GIST
                && method != AccessMethods.GIN
                && !AccessMethods.isVector(method)) {
            return null;
        }
        return switch (property.toLowerCase(Locale.ROOT)) {
            case "can_order", "can_unique" -> method == Oids.BTREE;
            case "can_multi_col" -> !AccessMethods.isVector(method);
            case "can_exclude" -> method != AccessMethods.GIN;
            case "can_include" -> method == Oids.BTREE || method == AccessMethods.GIST;
            default -> null;
        };
    }

    public static @Nullable Boolean ofIndex(ObjectIndex objects, long oid, String property) {
        ObjectIndex.OfTable<IndexDescriptor> found = objects.index(oid);
        if (found == null) {
            return null;
        }
        long method = AccessMethods.oidOf(found.part());
        return switch (property.toLowerCase(Locale.ROOT)) {
            case "clusterable" -> method == Oids.BTREE || method == AccessMethods.GIST;
            case "index_scan" -> method != AccessMethods.GIN;
            case "bitmap_scan" -> !AccessMethods.isVector(method);
            case "backward_scan" -> method == Oids.BTREE;
            default -> null;
        };
    }

    /// @param number of a key column or an included column, from 1
    public static @Nullable Boolean ofColumn(
            ObjectIndex objects, long oid, int number, String property) {
        ObjectIndex.OfTable<IndexDescriptor> found = objects.index(oid);
        if (found == null || number < 1 || number > found.table().columnsOf(found.part()).size()) {
            return null;
        }
        IndexDescriptor index = found.part();
        boolean isBtree = AccessMethods.oidOf(index) == Oids.BTREE;
        boolean isKey = number <= index.orders().size();
        String name = property.toLowerCase(Locale.ROOT);
        return switch (name) {
            case "orderable" -> isBtree && isKey;
            case "distance_orderable" -> false;
            case "returnable" -> isBtree;
            default -> isKey ? ofKey(index.orders().get(number - 1), isBtree, name) : null;
        };
    }

    private static @Nullable Boolean ofKey(ColumnOrder order, boolean isBtree, String property) {
        return switch (property) {
            case "asc" -> isBtree && !order.descending();
            case "desc" -> isBtree && order.descending();
            case "nulls_first" -> isBtree && order.nullsFirst();
            case "nulls_last" -> isBtree && !order.nullsFirst();
            case "search_array", "search_nulls" -> isBtree;
            default -> null;
        };
    }
}
