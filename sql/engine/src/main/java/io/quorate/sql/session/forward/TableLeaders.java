package io.quorate.sql.session.forward;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.row.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which node leads all regions of a table, as far as this node knows. It answers from memory, and looks again in the
/// background. A wrong answer costs round trips, no more.
public final class TableLeaders {
    private static final Logger log = LoggerFactory.getLogger(TableLeaders.class);

    /// How often a table in use is looked up in the route cache.
    private static final long REFRESH_NANOS = 500_000_000L;

    /// How often the regions themselves are asked while they seem to have several leaders. Requests correct only the
    /// routes that they use.
    private static final long SURVEY_NANOS = 5_000_000_000L;

    /// A table with more regions is not surveyed.
    private static final int SURVEY_REGIONS_MAX = 64;

    /// Beyond it, all are forgotten.
    private static final int TABLES_MAX = 16_384;

    private final Env env;
    private final RegionClient regions;
    private final Supplier<List<NodeId>> nodes;
    private final Map<Long, Entry> tables = new ConcurrentHashMap<>();

    public sealed interface Location {
        Location UNKNOWN = new Unknown();
        Location SCATTERED = new Scattered();
    }

    /// Also of a statement without tables.
    public record Unknown() implements Location {}

    public record Scattered() implements Location {}

    public record On(NodeId node) implements Location {}

    private static final class Entry {
        private final AtomicBoolean isRefreshing = new AtomicBoolean();
        private volatile Location location = Location.UNKNOWN;
        private volatile long refreshNanos;
        private volatile long surveyNanos;

        /// Whether the regions are to be asked, whatever the route cache says.
        private volatile boolean isDoubted = true;

        Entry(long nowNanos) {
            refreshNanos = nowNanos;
            surveyNanos = nowNanos;
        }
    }

    public TableLeaders(Env env, RegionClient regions, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.regions = regions;
        this.nodes = nodes;
    }

    /// The tables that a plan and its routines may read, lock or write; the written ones first, some perhaps twice.
    public static List<TableDescriptor> tablesOf(
            PhysicalPlan plan, NestedTables nested, Schema schema) {
        List<TableDescriptor> changed = plan.changedTables();
        if (changed.isEmpty() && !nested.ranStatements()) {
            return plan.access().scanned();
        }
        List<TableDescriptor> all = new ArrayList<>(changed);
        if (nested.ranStatements()) {
            all.addAll(nested.changedIn(schema));
            all.addAll(nested.scannedIn(schema));
        }
        all.addAll(plan.access().scanned());
        return all;
    }

    Location of(CompiledPlan plan, Schema schema) {
        return of(tablesOf(plan.physical(), plan.forwardability().nested(), schema));
    }

    public Location of(List<TableDescriptor> used) {
        long now = env.clock().nanos();
        Location all = null;
        boolean isKnown = true;
        for (TableDescriptor table : used) {
            Location location = of(table, now);
            isKnown &= !(location instanceof Unknown);
            all = all == null || all.equals(location) ? location : Location.SCATTERED;
        }
        return all == null || !isKnown ? Location.UNKNOWN : all;
    }

    /// The node did not answer, or does not lead the tables. They are unknown until their regions have been asked.
    void doubt(List<TableDescriptor> used) {
        for (TableDescriptor table : used) {
            Entry entry = tables.get(table.oid());
            if (entry != null) {
                entry.isDoubted = true;
            }
        }
    }

    private Location of(TableDescriptor table, long now) {
        Entry entry = tables.get(table.oid());
        if (entry == null) {
            if (tables.size() >= TABLES_MAX) {
                tables.clear();
            }
            entry = tables.computeIfAbsent(table.oid(), _ -> new Entry(now));
        }
        if (now - entry.refreshNanos >= 0 && entry.isRefreshing.compareAndSet(false, true)) {
            Entry due = entry;
            if (nodes.get().size() > 1) {
                env.tasks().start("find-leaders", () -> refresh(table, due));
            } else {
                finish(due);
            }
        }
        return entry.isDoubted ? Location.UNKNOWN : entry.location;
    }

    private void refresh(TableDescriptor table, Entry entry) {
        try {
            List<KeyRange> ranges = Keys.ofTable(table);
            List<RegionLocation> routes =
                    ranges.stream().flatMap(range -> regions.locationsOf(range).stream()).toList();
            Location found = common(routes.stream().map(RegionLocation::leader).toList());
            long now = env.clock().nanos();
            boolean isDue =
                    entry.isDoubted || (!(found instanceof On) && now - entry.surveyNanos >= 0);
            if (isDue && routes.size() <= SURVEY_REGIONS_MAX) {
                entry.surveyNanos = now + SURVEY_NANOS;
                found =
                        common(
                                ranges.stream()
                                        .flatMap(range -> regions.askLeadersOf(range).stream())
                                        .map(RegionLocation::leader)
                                        .toList());
            }
            entry.location = found;
            entry.isDoubted = false;
        } catch (QuorateException unreachable) {
            entry.location = Location.UNKNOWN;
            log.debug(
                    "leaders not found table={} reason=\"{}\"", table.oid(), unreachable.message());
        } finally {
            finish(entry);
        }
    }

    private void finish(Entry entry) {
        entry.refreshNanos = env.clock().nanos() + REFRESH_NANOS;
        entry.isRefreshing.set(false);
    }

    /// A region whose leader is not known does not count.
    private static Location common(List<@Nullable NodeId> leaders) {
        List<NodeId> known = leaders.stream().filter(Objects::nonNull).distinct().toList();
        return known.isEmpty()
                ? Location.UNKNOWN
                : known.size() == 1 ? new On(known.getFirst()) : Location.SCATTERED;
    }
}
