package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.type.ValueSize;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// What a catalog takes on the heap, at most. Every node holds all of it and must load it to start, so it has limits
/// that do not depend on the heap of the node that changes it: three nodes in one process fit into 512 MiB.
///
/// Measuring a catalog from the size of a similar one encodes only the descriptors that they do not share.
///
/// @param definitionBytes of all but statistics
/// @param statisticsBytes of the histograms and common values
public record CatalogSize(@Nullable Catalog catalog, long definitionBytes, long statisticsBytes) {
    public static final long DEFINITION_BYTES_MAX = 64L << 20;
    public static final long STATISTICS_BYTES_MAX = 32L << 20;
    public static final CatalogSize NONE = new CatalogSize(null, 0, 0);

    /// A descriptor with its entries in the catalog's maps.
    private static final long OBJECT_BYTES = 1 << 10;

    /// A comment, a value in statistics, and the like.
    private static final long ENTRY_BYTES = 64;

    /// Descriptors consist of small objects and short strings.
    private static final long BYTES_PER_ENCODED_BYTE = 8;

    public CatalogSize measure(Catalog next) {
        long definitions =
                definitionBytes
                        + growth(
                                catalog == null
                                        ? PersistentTreeMap.empty()
                                        : catalog.databasesByOid(),
                                next.databasesByOid(),
                                CatalogSize::ofObject);
        long statistics = statisticsBytes;
        for (Change<Long, SchemaObjects> scope :
                next.scopes()
                        .changesSince(
                                catalog == null ? PersistentTreeMap.empty() : catalog.scopes())) {
            SchemaObjects before = Objects.requireNonNullElse(scope.before(), SchemaObjects.NONE);
            SchemaObjects after = next.objects(scope.key());
            definitions += growth(before, after);
            statistics += growth(before.tables(), after.tables(), table -> of(table.statistics()));
        }
        return new CatalogSize(next, definitions, statistics);
    }

    /// Throws 54000 if definitions have grown past their limit. A catalog that is larger already may stay as it is, or
    /// shrink.
    public void requireRoom(CatalogSize before) {
        if (definitionBytes > DEFINITION_BYTES_MAX && definitionBytes > before.definitionBytes) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the catalog would exceed its size limit of %d MiB"
                                    .formatted(DEFINITION_BYTES_MAX >> 20))
                    .withDetail(
                            "The definitions of all databases take %d kB, and would take %d kB."
                                    .formatted(before.definitionBytes >> 10, definitionBytes >> 10))
                    .withHint("Drop unused tables, views, comments or databases.");
        }
    }

    /// Whether a table's statistics can be replaced within their limit.
    public boolean hasRoomFor(TableStatistics statistics, TableDescriptor table) {
        long growth = of(statistics) - of(table.statistics());
        return growth <= 0 || statisticsBytes + growth <= STATISTICS_BYTES_MAX;
    }

    private static long growth(SchemaObjects before, SchemaObjects after) {
        long bytes = 0;
        for (Change<Long, CatalogObject> change : after.changesSince(before)) {
            if (!keepsSize(change)) {
                bytes += growth(change, CatalogSize::ofObject);
            }
        }
        return bytes
                + growth(before.rights(), after.rights(), CatalogSize::of)
                + growth(
                        before.comments(),
                        after.comments(),
                        text -> 2 * ENTRY_BYTES + 2L * text.length());
    }

    private static <K extends Comparable<K>, V> long growth(
            PersistentTreeMap<K, V> before, PersistentTreeMap<K, V> after, ToLongFunction<V> size) {
        long bytes = 0;
        for (Change<K, V> change : after.changesSince(before)) {
            bytes += growth(change, size);
        }
        return bytes;
    }

    private static <K extends Comparable<K>, V> long growth(
            Change<K, V> change, ToLongFunction<V> size) {
        return (change.after() == null ? 0 : size.applyAsLong(change.after()))
                - (change.before() == null ? 0 : size.applyAsLong(change.before()));
    }

    /// Whether a table has changed only in its write block or statistics, which are not encoded
    /// to measure its definition.
    private static boolean keepsSize(Change<Long, CatalogObject> change) {
        return change.before() instanceof TableDescriptor old
                && change.after() instanceof TableDescriptor table
                && table.modifiersChecked() == old.modifiersChecked()
                && table.hasDefinitionOf(old)
                && table.computed().equals(old.computed());
    }

    private static long ofObject(CatalogObject object) {
        return switch (object) {
            case NamespaceDescriptor _, SequenceDescriptor _ -> OBJECT_BYTES;
            case TableDescriptor table -> of(table);
            case ViewDescriptor view -> of(view);
            case ExtensionPackage registered ->
                    registered.files().values().stream()
                            .mapToLong(file -> OBJECT_BYTES + file.length())
                            .sum();
            default -> encoded(ObjectFormat.encode(object));
        };
    }

    /// Without the numbers that TRUNCATE and REINDEX change, so that these work in a full catalog.
    private static long of(TableDescriptor table) {
        return encoded(
                DescriptorCodec.write(
                        table.withStorage(0).change().version(0).build().withBlockedIn(0)));
    }

    /// Its text is one string.
    private static long of(ViewDescriptor view) {
        return encoded(DescriptorCodec.write(view))
                - (BYTES_PER_ENCODED_BYTE - 2) * view.query().sql().length();
    }

    private static long of(RightsDescriptor rights) {
        List<RightsDescriptor.Grant> grants = rights.grants();
        return 2 * ENTRY_BYTES * (1 + (grants == null ? 0 : grants.size()));
    }

    private static long of(@Nullable TableStatistics statistics) {
        long bytes = 0;
        for (ColumnStatistics column :
                statistics == null ? List.<ColumnStatistics>of() : statistics.columns()) {
            for (ColumnStatistics.Common common : column.common()) {
                bytes += ENTRY_BYTES / 2 + ofValue(common.value());
            }
            for (Object bound : column.bounds()) {
                bytes += ofValue(bound);
            }
        }
        for (TermStatistics column :
                statistics == null ? List.<TermStatistics>of() : statistics.terms()) {
            for (ByteSlice term : column.common().keySet()) {
                bytes += 2 * ENTRY_BYTES + term.length();
            }
        }
        return bytes;
    }

    private static long ofValue(Object value) {
        return value instanceof Long || value instanceof Double
                ? ENTRY_BYTES / 2
                : ENTRY_BYTES + 2 * ValueSize.estimate(value);
    }

    private static long encoded(ByteSlice descriptor) {
        return OBJECT_BYTES + BYTES_PER_ENCODED_BYTE * descriptor.length();
    }
}
