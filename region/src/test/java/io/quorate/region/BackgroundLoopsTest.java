package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.sim.SimWorld;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// With the machine's threads: a simulation lets any exception fail the run.
class BackgroundLoopsTest {
    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private final AtomicBoolean failed = new AtomicBoolean();
    private final Promise<String> outcome = new Promise<>();
    private final Env env =
            MachineEnv.of(
                    new NodeId(1),
                    Path.of("unused"),
                    null,
                    (_, reason, _) -> outcome.complete(reason));

    @Test
    void aFailedFlushIsRetried() {
        FlushLoop loop =
                new FlushLoop(
                        env,
                        new MemoryEngine(new MemoryStorage()),
                        RegionStoreOptions.of(1),
                        this::failOnce);
        loop.flushSoon();
        loop.start();
        assertThat(outcome.await(env, TIMEOUT_NANOS)).isEqualTo("retried");
        loop.stop();
    }

    @Test
    void aBusyStoreCompactsItsLocksOnceTheyStopChanging() {
        AtomicBoolean compacted = new AtomicBoolean();
        StorageEngine engine =
                (StorageEngine)
                        Proxy.newProxyInstance(
                                StorageEngine.class.getClassLoader(),
                                new Class<?>[] {StorageEngine.class},
                                (_, method, _) -> {
                                    compacted.compareAndSet(false, method.getName().equals("tidy"));
                                    return null;
                                });
        try (SimWorld world = new SimWorld(1)) {
            world.machine(env.node()).start();
            Env simulated = world.machine(env.node()).env();
            FlushLoop loop = new FlushLoop(simulated, engine, RegionStoreOptions.of(1), () -> {});
            world.call(
                    simulated,
                    () -> {
                        loop.start();
                        for (int second = 0; second < 200; second++) {
                            loop.add(1);
                            if (second < 100) {
                                loop.locksChanged();
                                assertThat(compacted).isFalse();
                            }
                            simulated.tasks().sleepNanos(1_000_000_000L);
                        }
                        loop.stop();
                        return true;
                    });
        }
        assertThat(compacted).isTrue();
    }

    private void failOnce() {
        if (!failed.getAndSet(true)) {
            throw new IllegalStateException("injected");
        }
        outcome.complete("retried");
    }
}
