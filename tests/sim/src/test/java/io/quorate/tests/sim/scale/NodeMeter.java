package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.sim.SimProcessor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Charges the [Work] of one node to its processor. Requests queue for the processor when they arrive, behind all work that
/// was charged before, so a node does at most a second of work in a second. Everything is free until [#start].
final class NodeMeter {
    private static final List<String> REQUEST_COUNTERS =
            List.of("quorate_region_reads_total", "quorate_region_commands_total");

    private final Env env;
    private final SimProcessor processor;
    private final long[] counts = new long[Work.values().length];
    private List<LongAdder> requestCounters = List.of();
    private long requestsSeen;
    private boolean isStarted;

    /// Its cursors never give up. Those of the memory engine do at one move in five, as if they met tombstones, and the dead
    /// spans that scans then record take much real time.
    private record PatientView(EngineSnapshot view) implements EngineSnapshot {
        @Override
        public @Nullable ByteSlice get(Family family, ByteSlice key) {
            return view.get(family, key);
        }

        @Override
        public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
            return view.cursor(family, lower, upper);
        }

        @Override
        public void close() {
            view.close();
        }
    }

    NodeMeter(Env env, SimProcessor processor) {
        this.env = env;
        this.processor = processor;
    }

    /// A counter of a node that has opened. Fails if the product has none of that name.
    static LongAdder counterOf(Env env, String name) {
        assertThat(env.metrics().snapshot()).containsKey(name);
        return env.metrics().counter(name);
    }

    void start() {
        requestCounters = REQUEST_COUNTERS.stream().map(name -> counterOf(env, name)).toList();
        requestsSeen = requests();
        isStarted = true;
    }

    /// Adds work without waiting for it.
    void charge(Work work, long count) {
        if (isStarted) {
            counts[work.ordinal()] += count;
            processor.charge(count * work.nanos);
        }
    }

    /// Waits until all work so far is done, unless the thread has system priority.
    void awaitProcessor() {
        if (isStarted && Priority.current() != Priority.SYSTEM) {
            processor.compute(env, 0);
        }
    }

    /// Charges the region requests since the last call. Those of the node's own sessions pass no network, so all are taken
    /// from the node's counters.
    void chargeRegionRequests() {
        long requests = requests();
        charge(Work.REGION_REQUEST, requests - requestsSeen);
        requestsSeen = requests;
    }

    long count(Work work) {
        return counts[work.ordinal()];
    }

    /// The engine, with its batches charged. Ingested files and snapshots are free.
    StorageEngine metered(StorageEngine engine) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof EngineBatch batch) {
                        charge(Work.APPLIED_WRITE, batch.writes().size());
                    }
                    try {
                        Object result = method.invoke(engine, arguments);
                        return result instanceof EngineSnapshot view
                                ? new PatientView(view)
                                : result;
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                };
        return (StorageEngine)
                Proxy.newProxyInstance(
                        StorageEngine.class.getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        handler);
    }

    private long requests() {
        long sum = 0;
        for (LongAdder counter : requestCounters) {
            sum += counter.sum();
        }
        return sum;
    }
}
