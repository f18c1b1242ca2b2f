package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.recovery.StoredLog;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.closed.ClosedRanges;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.replica.RegionReplay;
import io.quorate.region.replica.RegionReplay.Replayed;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The regions of a node that is not running, with its log applied to a copy of its engine.
public final class SurvivingStore implements Closeable {
    private final NodeId node;
    private final VersionEngine engine;
    private final RegionReplay replay;
    private final ClosedRanges closed;
    private final TreeMap<ByteSlice, Replayed> byStart = new TreeMap<>();
    private final List<EngineSnapshot> snapshots = new ArrayList<>();

    /// @param engine a copy, which this changes
    public SurvivingStore(Env env, StoredLog log, StorageEngine engine) throws IOException {
        this.engine = new VersionEngine(engine);
        node = env.node();
        closed = ClosedRanges.read(env.disk());
        replay = new RegionReplay(env, log, this.engine);
        replay.applyCommitted();
        index();
    }

    @Override
    public void close() {
        snapshots.forEach(EngineSnapshot::close);
        snapshots.clear();
    }

    /// The data of the current [#replicas]. It stays readable after [#applyTails].
    EngineSnapshot data() {
        return snapshots.getLast();
    }

    void applyTails() {
        replay.applyTails();
        index();
    }

    NodeId node() {
        return node;
    }

    StorageEngine engine() {
        return engine;
    }

    ClosedRanges closed() {
        return closed;
    }

    Collection<Replayed> replicas() {
        return byStart.values();
    }

    @Nullable Replayed replicaOf(ByteSlice key) {
        Map.Entry<ByteSlice, Replayed> before = byStart.floorEntry(key);
        return before != null && before.getValue().region().range().contains(key)
                ? before.getValue()
                : null;
    }

    private void index() {
        byStart.clear();
        replay.replicas()
                .forEach(replica -> byStart.put(replica.region().range().start(), replica));
        snapshots.add(engine.snapshot());
    }
}
