package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.RegionStore;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.storage.ModelledRows.State;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Compares what the replicas of one node answer, as leaders or as followers, with a model. Its
/// methods block a task of that node.
///
/// @param windowMillis the history window. No replica may refuse a read within it as too old
record ReplicaReads(Cluster.Node node, RegionStore store, long windowMillis) {
    private static final long TIMEOUT_NANOS = 200_000_000L;
    private static final int BYTES_MAX = 16 << 20;

    /// Reads all keys at each timestamp that a replica retains, singly and by scans in both
    /// directions. A replica that is busy, or has a lock in the way, is left out.
    ///
    /// @param compared told each timestamp at which a replica has answered all three reads
    void compare(ModelledRows table, Consumer<Timestamp> compared) {
        List<State> history = table.history();
        for (RegionLocation location : store.locate(table.range())) {
            KeyRange range = location.region().range().intersect(table.range());
            List<ByteSlice> keys = table.keys().stream().filter(range::contains).toList();
            if (keys.isEmpty()) {
                continue;
            }
            for (State state : history.reversed()) {
                RegionReply reply = get(keys, state);
                if (reply instanceof RegionError.Forgotten(Timestamp collected)) {
                    Statements.patiently(node.env(), () -> checkAge(collected));
                    break;
                }
                if (reply instanceof RegionReply.Values values
                        && values.error() == null
                        && scan(range, false, state)
                        && scan(range, true, state)) {
                    compared.accept(state.at());
                }
            }
        }
    }

    private void checkAge(Timestamp collected) {
        assertThat(node.tso().oracle().next().millis() - collected.millis())
                .as("the age of the oldest retained timestamp")
                .isGreaterThanOrEqualTo(windowMillis);
    }

    private @Nullable RegionReply get(List<ByteSlice> keys, State state) {
        RegionReply reply =
                read(
                        keys.getFirst(),
                        header ->
                                new RegionRequest.Get(
                                        header, keys, BYTES_MAX, state.at(), List.of(), List.of()));
        if (reply instanceof RegionReply.Values found && found.error() == null) {
            List<ByteSlice> wrong = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                if (!Objects.equals(found.values().get(i), state.rows().get(keys.get(i)))) {
                    wrong.add(keys.get(i));
                }
            }
            assertThat(wrong).as("keys that differ on %s at %s", node.id(), state.at()).isEmpty();
        }
        return reply;
    }

    /// Returns whether the replica has answered for the whole range.
    private boolean scan(KeyRange range, boolean reverse, State state) {
        RegionReply reply =
                read(
                        range.start(),
                        header ->
                                new RegionRequest.Scan(
                                        header,
                                        range,
                                        reverse,
                                        10_000,
                                        BYTES_MAX,
                                        state.at(),
                                        List.of(),
                                        List.of()));
        if (!(reply instanceof RegionReply.Rows found)
                || found.error() != null
                || found.resumeAt() != null) {
            return false;
        }
        List<KeyValue> expected =
                state.rows().entrySet().stream()
                        .filter(row -> range.contains(row.getKey()))
                        .map(row -> new KeyValue(row.getKey(), row.getValue()))
                        .toList();
        assertThat(found.rows().equals(reverse ? expected.reversed() : expected))
                .as("the scan of %s on %s at %s, reverse=%s", range, node.id(), state.at(), reverse)
                .isTrue();
        return true;
    }

    /// Reads as a follower, or else as the leader. Returns null if the node has no such replica.
    private @Nullable RegionReply read(
            ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        RegionReply reply = store.readHere(key, request, TIMEOUT_NANOS);
        List<RegionLocation> here = store.locate(new KeyRange(key, key.successor()));
        if (reply != null || here.isEmpty()) {
            return reply;
        }
        RegionDescriptor region = here.getFirst().region();
        return store.handle(
                request.apply(new RegionHeader(region.id(), region.epoch())), TIMEOUT_NANOS);
    }
}
