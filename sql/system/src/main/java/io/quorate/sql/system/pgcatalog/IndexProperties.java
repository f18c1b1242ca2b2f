package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `pg_indexam_has_property`, `pg_index_has_property` and `pg_index_column_has_property`. Each gives null for an unknown
/// object, and for a property of another level.
public final class IndexProperties {
    private static final Set<String> OF_METHODS =
            Set.of("can_order", "can_unique", "can_multi_col", "can_exclude", "can_include");
    private static final Set<String> OF_INDEXES =
            Set.of("clusterable", "index_scan", "bitmap_scan", "backward_scan");

    private IndexProperties() {}

    public static @Nullable Boolean ofMethod(long oid, String property) {
        ListedMethod method = ListedMethod.withOid(oid);
        String name = property.toLowerCase(Locale.ROOT);
        return method != null && OF_METHODS.contains(name) ? (Boolean) method.has(name) : null;
    }

    public static @Nullable Boolean ofIndex(ObjectIndex objects, long oid, String property) {
        ObjectIndex.OfTable<IndexDescriptor> found = objects.index(oid);
        String name = property.toLowerCase(Locale.ROOT);
        return found != null && OF_INDEXES.contains(name)
                ? (Boolean) ListedMethod.of(found.part()).has(name)
                : null;
    }

    /// @param number of a key column or an included column, from 1
    public static @Nullable Boolean ofColumn(
            ObjectIndex objects, long oid, int number, String property) {
        ObjectIndex.OfTable<IndexDescriptor> found = objects.index(oid);
        if (found == null || number < 1 || number > found.table().columnsOf(found.part()).size()) {
            return null;
        }
        IndexDescriptor index = found.part();
        boolean isBtree = ListedMethod.of(index) == ListedMethod.BTREE;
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
