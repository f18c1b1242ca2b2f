package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.system.view.Oids;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The access methods of indexes in `pg_am`, with the properties that PostgreSQL reports for them.
enum ListedMethod {
    BTREE(
            Oids.BTREE,
            330,
            null,
            "can_order can_unique can_multi_col can_exclude can_include clusterable index_scan bitmap_scan backward_scan"),
    HASH(405, 331, null, "can_exclude index_scan bitmap_scan backward_scan"),
    GIST(
            783,
            332,
            null,
            "can_multi_col can_exclude can_include clusterable index_scan bitmap_scan"),
    GIN(2_742, 333, null, "can_multi_col bitmap_scan"),
    BRIN(3_580, 335, null, "can_multi_col bitmap_scan"),
    HNSW(14_600, 0, AvailableExtension.VECTOR, "can_exclude index_scan"),
    IVFFLAT(14_601, 0, AvailableExtension.VECTOR, "can_exclude index_scan"),
    BLOOM(14_900, 0, AvailableExtension.BLOOM, "can_multi_col bitmap_scan");

    private final long oid;
    private final long handler;
    private final @Nullable AvailableExtension extension;
    private final String properties;

    /// @param properties the names of those that hold, separated by blanks
    ListedMethod(
            long oid, long handler, @Nullable AvailableExtension extension, String properties) {
        this.oid = oid;
        this.handler = handler;
        this.extension = extension;
        this.properties = properties;
    }

    static ListedMethod of(IndexDescriptor index) {
        return named(index.methodName());
    }

    static ListedMethod named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    static @Nullable ListedMethod withOid(long oid) {
        return Stream.of(values()).filter(each -> each.oid == oid).findAny().orElse(null);
    }

    long oid() {
        return oid;
    }

    long handler() {
        return handler;
    }

    String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isInstalled(Schema schema) {
        return extension == null || schema.database().extension(extension.sqlName()) != null;
    }

    boolean has(String property) {
        return List.of(properties.split(" ")).contains(property);
    }
}
