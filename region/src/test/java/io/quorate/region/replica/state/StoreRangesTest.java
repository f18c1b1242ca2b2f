package io.quorate.region.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreRangesTest {
    private final SimWorld world = new SimWorld(1);
    private final Set<RegionId> installing = new HashSet<>();
    private int flushes;
    private final StoreRanges ranges =
            new StoreRanges(world.env().clock(), () -> flushes++, installing::contains);

    @AfterEach
    void closeWorld() {
        world.close();
    }

    @Test
    void ownersAreFoundInKeyOrderAcrossGaps() {
        ranges.own(List.of(region(4, "t", null), region(2, "", "c"), region(3, "f", "m")));

        assertThat(ranges.in(KeyRange.ALL)).extracting(RegionId::value).containsExactly(2L, 3L, 4L);
        assertThat(ranges.in(range("d", "u"))).extracting(RegionId::value).containsExactly(3L, 4L);
        assertThat(ranges.in(range("c", "f"))).isEmpty();
    }

    @Test
    void aReservationExpiresUnlessItsSnapshotWasAccepted() {
        assertThat(ranges.reserve(region(2, "", null), _ -> false)).isNull();
        assertThat(ranges.reserve(region(2, "", "m"), _ -> false)).isNull();
        assertThat(ranges.reserve(region(3, "m", null), _ -> false))
                .as("the wider snapshot may still come")
                .isEqualTo(new RegionId(2));

        installing.add(new RegionId(2));
        world.runFor(Duration.ofMinutes(1));
        assertThat(ranges.reserve(region(3, "m", null), _ -> false)).isEqualTo(new RegionId(2));

        installing.clear();
        assertThat(ranges.reserve(region(3, "m", null), _ -> false)).isNull();
    }

    @Test
    void aSplitIsDurableBeforeItsChildGetsASnapshot() {
        ranges.own(List.of(region(2, "", null)));
        ranges.own(List.of(region(2, "", "m"), region(3, "m", null)));

        assertThat(ranges.reserve(region(3, "m", null), _ -> false)).isNull();
        assertThat(flushes).isEqualTo(1);
        assertThat(ranges.reserve(region(3, "m", null), _ -> false)).isNull();
        assertThat(flushes).isEqualTo(1);
    }

    private static RegionDescriptor region(long id, String start, @Nullable String end) {
        return new RegionDescriptor(
                new RegionId(id), new RegionEpoch(1, 1), range(start, end), List.of());
    }

    private static KeyRange range(String start, @Nullable String end) {
        return new KeyRange(ByteSlice.utf8(start), end == null ? null : ByteSlice.utf8(end));
    }
}
