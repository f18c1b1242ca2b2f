package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionStatus;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rows of SHOW REGIONS.
public final class RegionListing {
    public static final List<OutputColumn> COLUMNS =
            List.of(
                    OutputColumn.computed("region", SqlType.INT8),
                    OutputColumn.computed("start_key", SqlType.TEXT),
                    OutputColumn.computed("end_key", SqlType.TEXT),
                    OutputColumn.computed("leader", SqlType.INT4),
                    OutputColumn.computed(
                            "replicas",
                            Check.present(SqlType.arrayOf(SqlType.INT4), "integers have arrays")),
                    OutputColumn.computed("bytes", SqlType.INT8),
                    OutputColumn.computed("requests_per_second", SqlType.INT8),
                    OutputColumn.computed("colocation_group", SqlType.TEXT),
                    OutputColumn.computed("slice", SqlType.TEXT),
                    OutputColumn.computed("leader_zone", SqlType.TEXT));

    private RegionListing() {}

    /// @param of the table whose regions are wanted, each with the table's bytes in it; null for all
    public static List<@Nullable Object[]> rows(
            Env env,
            RegionClient regions,
            Schema schema,
            @Nullable Relation of,
            SessionFormat format) {
        List<KeyRange> ranges = rangesOf(of, schema);
        Map<RegionId, RegionStatus> found = new LinkedHashMap<>();
        Map<RegionId, List<KeyRange>> listedKeys = new HashMap<>();
        NavigableSet<ByteSlice> borders = new TreeSet<>();
        for (KeyRange range : ranges) {
            for (RegionStatus status : regions.describe(range)) {
                RegionDescriptor region = status.region();
                found.merge(region.id(), status, RegionListing::added);
                listedKeys
                        .computeIfAbsent(region.id(), _ -> new ArrayList<>())
                        .add(range.intersect(region.range()));
                borders.add(region.range().start());
            }
        }
        CatalogPlacement placement = new CatalogPlacement(schema.catalog());
        RegionSlices slices =
                of instanceof TableDescriptor table
                        ? RegionSlices.read(
                                placement.groupsOf(Hierarchy.withPartitions(table, schema)),
                                regions)
                        : new RegionSlices(placement.groups(), borders);
        KeyText keys = new KeyText(schema.tables(), format);
        List<@Nullable Object[]> rows = new ArrayList<>();
        // Keys are values of rows, and the reader's privileges cover only this table.
        Function<@Nullable ByteSlice, @Nullable String> bound =
                key ->
                        key != null
                                        && !key.isEmpty()
                                        && ranges.stream().anyMatch(range -> range.contains(key))
                                ? keys.of(key)
                                : null;
        found.forEach((id, status) -> {
            List<KeyRange> listed = Check.present(listedKeys.get(id), "a listed region has keys");
            rows.add(
                    row(
                            status,
                            bound,
                            slices.labelOf(listed, format),
                            placement.zoneAt(listed.getFirst().start())));
        });
        return rows;
    }

    /// The keys of a table, its indexes and its partitions; all keys for null.
    public static List<KeyRange> rangesOf(@Nullable Relation of, Schema schema) {
        if (of == null) {
            return List.of(KeyRange.ALL);
        }
        if (!(of instanceof TableDescriptor table)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + of.name() + "\" is not a table");
        }
        return Hierarchy.withPartitions(table, schema).stream()
                .filter(each -> !each.isPartitioned())
                .flatMap(each -> Keys.ofIndexes(each).stream())
                .toList();
    }

    private static RegionStatus added(RegionStatus one, RegionStatus other) {
        Long first = one.bytes();
        Long second = other.bytes();
        return new RegionStatus(
                other.region(),
                other.leader(),
                first == null || second == null ? null : first + second,
                other.requestsPerSecond());
    }

    private static @Nullable Object[] row(
            RegionStatus status,
            Function<@Nullable ByteSlice, @Nullable String> bound,
            RegionSlices.Label label,
            @Nullable String zone) {
        RegionDescriptor region = status.region();
        NodeId leader = status.leader();
        return new @Nullable Object[] {
            region.id().value(),
            bound.apply(region.range().start()),
            bound.apply(region.range().end()),
            leader == null ? null : (Long) (long) leader.value(),
            SqlArray.of(
                    SqlType.INT4,
                    region.replicas().stream().map(node -> (long) node.value()).sorted().toList()),
            status.bytes(),
            leader == null ? null : status.requestsPerSecond(),
            label.group(),
            label.slice(),
            zone
        };
    }
}
