package io.quorate.txn.collect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The passes of one collection over the regions. A pass visits regions in parallel and has ended everywhere when it
/// returns, so passes never overlap. A region that fails is left out of later passes. For one thread.
final class RegionPasses {
    private static final Logger log = LoggerFactory.getLogger(RegionPasses.class);

    private final RegionCalls calls;
    private final BooleanSupplier isStopped;

    /// Changes only between passes.
    private final RangeSet skipped = new RangeSet();

    /// What a region answered.
    interface Visit {
        /// Where that region ends; null if it is the last.
        @Nullable ByteSlice end();
    }

    private record Walk<V>(List<V> visits, List<KeyRange> failed) {}

    RegionPasses(RegionCalls calls, BooleanSupplier isStopped) {
        this.calls = calls;
        this.isStopped = isStopped;
    }

    /// Visits all regions of some ranges, and returns the visits that succeeded. A region that has merged lately may be
    /// visited more than once.
    ///
    /// @param visitor visits the region at the start of a range; for any thread
    <V extends Visit> List<V> visit(List<KeyRange> ranges, Function<KeyRange, V> visitor) {
        List<Supplier<Walk<V>>> walks = new ArrayList<>();
        for (KeyRange range : ranges) {
            divide(range).forEach(part -> walks.add(() -> walk(part, range, visitor)));
        }
        List<V> visits = new ArrayList<>();
        for (Walk<V> walk : Fanout.all(calls.env(), "collect-garbage", walks)) {
            visits.addAll(walk.visits());
            walk.failed().forEach(skipped::add);
        }
        return visits;
    }

    /// Whether every pass so far covered all of a range.
    boolean reached(KeyRange range) {
        return !isStopped.getAsBoolean() && !skipped.intersects(range);
    }

    boolean hasSkipped() {
        return !skipped.isEmpty();
    }

    int skippedRegions() {
        return skipped.size();
    }

    /// Cuts a range at the known region boundaries. The parts cover it even if those are out of date.
    private List<KeyRange> divide(KeyRange range) {
        List<KeyRange> parts = new ArrayList<>();
        KeyRange rest = range;
        for (RegionDescriptor region : calls.regionsOf(range)) {
            ByteSlice end = region.range().end();
            if (end != null && rest.contains(end)) {
                parts.add(new KeyRange(rest.start(), end));
                rest = new KeyRange(end, range.end());
            }
        }
        parts.add(rest);
        return parts;
    }

    private <V extends Visit> Walk<V> walk(
            KeyRange part, KeyRange whole, Function<KeyRange, V> visitor) {
        Walk<V> walk = new Walk<>(new ArrayList<>(), new ArrayList<>());
        ByteSlice at = part.start();
        while (at != null && part.contains(at) && !isStopped.getAsBoolean()) {
            KeyRange known = skipped.containing(at);
            if (known != null) {
                at = known.end();
                continue;
            }
            try {
                V visit = visitor.apply(new KeyRange(at, whole.end()));
                walk.visits().add(visit);
                at = visit.end();
            } catch (QuorateException unavailable) {
                RegionDescriptor region = calls.firstRegion(new KeyRange(at, null), false);
                log.warn(
                        "garbage collection skips region={} why={}",
                        region.id(),
                        unavailable.message());
                walk.failed().add(new KeyRange(at, region.range().end()));
                at = region.range().end();
            }
        }
        return walk;
    }
}
