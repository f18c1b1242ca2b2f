package io.quorate.sql.script;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Components;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.route.LocalRegions;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.sql.QuorateSql;
import io.quorate.tso.api.TimestampOracle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// The Raft store and the one region of a [LoneNode], in memory.
final class LoneStore implements AutoCloseable {
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int EXTENT_BYTES = 4 << 10;
    private static final long MINUTE_NANOS = 60_000_000_000L;
    private static final long CACHE_BYTES = 16 << 20;

    /// The column cache takes even the smallest tables.
    private static final RegionStoreOptions OPTIONS =
            new RegionStoreOptions(
                    MINUTE_NANOS, MINUTE_NANOS, 4 * SEGMENT_BYTES, CACHE_BYTES, 2, CACHE_BYTES);

    /// Divides the keys of a pushdown request, so that small tables also give several results.
    private static final int PROGRAM_KEYS_DIVISOR = 200;

    private final Components components = new Components();
    private final ThreadLocal<LongAdder> reads = ThreadLocal.withInitial(LongAdder::new);
    private final RegionRouter router;

    LoneStore(Env env, TimestampOracle oracle) {
        List<NodeId> nodes = List.of(env.node());
        RaftStoreConfig config =
                RaftStoreConfig.standard(1).withSegments(SEGMENT_BYTES, EXTENT_BYTES);
        RaftStore raft = components.add(new RaftStore(env, config), RaftStore::close);
        RegionStore regions =
                new RegionStore(
                        env,
                        raft,
                        new MemoryEngine(new MemoryStorage()),
                        oracle,
                        OPTIONS,
                        RegionFaults.NONE,
                        QuorateSql.programs());
        regions.bootstrap(nodes);
        components.start(regions::start, regions::close);
        router = new RegionRouter(env, observed(regions), () -> nodes);
    }

    RegionRouter router() {
        return router;
    }

    long reads() {
        return reads.get().sum();
    }

    private LocalRegions observed(LocalRegions regions) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof RegionCall call) {
                        reads.get().add(readsOf(call.request()));
                        arguments[0] = shortened(call);
                    }
                    try {
                        return method.invoke(regions, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                };
        return (LocalRegions)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {LocalRegions.class}, handler);
    }

    private static int readsOf(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get get -> get.keys().size();
            case RegionRequest.ScanEach scans -> scans.ranges().size();
            case RegionRequest.Scan _, RegionRequest.RunProgram _ -> 1;
            default -> 0;
        };
    }

    private static RegionCall shortened(RegionCall call) {
        return call.request() instanceof RegionRequest.RunProgram run
                ? RegionCall.of(
                        new RegionRequest.RunProgram(
                                run.header(),
                                run.range(),
                                Math.max(1, run.keysMax() / PROGRAM_KEYS_DIVISOR),
                                run.read(),
                                run.resolved(),
                                run.program(),
                                run.committed()))
                : call;
    }

    @Override
    public void close() {
        components.stop();
    }
}
