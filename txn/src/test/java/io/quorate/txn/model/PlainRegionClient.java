package io.quorate.txn.model;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.api.RegionTask;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client without a route cache, follower reads, splits or commit notices. It sends each call alone.
public abstract class PlainRegionClient implements RegionClient {
    @Override
    public <T> List<T> callAll(
            Env env,
            String name,
            int width,
            long timeoutNanos,
            List<? extends RegionTask<T>> tasks) {
        List<Supplier<T>> work = new ArrayList<>(tasks.size());
        for (RegionTask<T> task : tasks) {
            Supplier<SendResult> first =
                    () ->
                            task.isGivenUp()
                                    ? new SendResult.Unavailable("it was given up")
                                    : call(task.key(), timeoutNanos, task::call);
            work.add(() -> task.run(first));
        }
        return Parallel.all(env, name, width, work);
    }

    @Override
    public boolean sendCommitNotices(Timestamp start, Timestamp commit, List<ByteSlice> keys) {
        return false;
    }

    @Override
    public boolean isLedHere(ByteSlice key) {
        return false;
    }

    @Override
    public boolean readsSlowly() {
        return false;
    }

    @Override
    public SendResult readNearby(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return send(key, timeoutNanos, request);
    }

    @Override
    public SendResult readSpread(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return send(key, timeoutNanos, request);
    }

    @Override
    public @Nullable NodeId scanReplicaOf(RegionLocation location) {
        return location.leader();
    }

    @Override
    public @Nullable NodeId backupReplicaOf(RegionLocation location) {
        return location.leader();
    }

    @Override
    public @Nullable StaleSnapshot staleSnapshot() {
        return null;
    }

    @Override
    public @Nullable RegionLocation knownRoute(ByteSlice key) {
        return null;
    }

    @Override
    public void learn(RegionLocation route) {}

    @Override
    public void forgetLeader(RegionDescriptor region) {}

    @Override
    public RegionDescriptor lastRegionOf(KeyRange range) {
        return regionsOf(range).getLast();
    }

    @Override
    public List<RegionLocation> locationsOf(KeyRange range) {
        return regionsOf(range).stream().map(region -> new RegionLocation(region, null)).toList();
    }

    @Override
    public List<RegionStatus> describe(KeyRange range) {
        return regionsOf(range).stream()
                .map(region -> new RegionStatus(region, null, null, 0))
                .toList();
    }

    @Override
    public List<RegionLocation> askLeadersOf(KeyRange range) {
        return locationsOf(range);
    }

    @Override
    public void prepareCommit(List<Mutation> mutations, long bytes) {}

    @Override
    public void splitAhead(ByteSlice key) {}

    @Override
    public long regionBytesMax() {
        return Long.MAX_VALUE;
    }
}
