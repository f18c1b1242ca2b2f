package io.quorate.server.cli;

import io.quorate.common.env.MachineEnv.Halt;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.server.node.QuorateNode;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A process that runs until it is told to stop.
final class Running implements Halt {
    private static final Logger log = LoggerFactory.getLogger(Running.class);
    private static final long NOTICE_SECONDS = 10;
    private static final long HALT_LOG_MILLIS = 2_000;
    private static final long HALT_LINK_MILLIS = 5_000;
    private static final int HALT_STATUS = 3;
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// Says why the node cannot go on and ends the process: whatever is not durable now would have to
    /// be guessed at. The log may be a file on a stalled disk, so it is not waited for long.
    @Override
    public void halt(NodeId node, String reason, Throwable cause) {
        Runnable explain =
                () -> {
                    log.error("node halts node={} reason=\"{}\"", node, reason, cause);
                    System.err.println(
                            "quorate: " + node + " stops: " + FailureReport.sentence(cause));
                };
        try {
            runForAtMost(HALT_LOG_MILLIS, explain);
        } finally {
            endProcess();
        }
    }

    /// Ends the process, with a fallback: linking a native function loads classes, which may be on a stalled disk.
    private static void endProcess() {
        try {
            runForAtMost(HALT_LINK_MILLIS, Running::exitAtOnce);
        } finally {
            Runtime.getRuntime().halt(HALT_STATUS);
        }
    }

    private static void runForAtMost(long millis, Runnable work) {
        try {
            Thread.ofPlatform().name("halt").start(work).join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ends the process without the exit handlers of native libraries, which [Runtime#halt] runs. RocksDB's handler waits for its
    /// flushes and compactions, and those never end on a stalled disk.
    @SuppressWarnings("restricted")
    private static void exitAtOnce() {
        Linker linker = Linker.nativeLinker();
        try {
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("_exit"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
                    .invokeExact(HALT_STATUS);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call _exit", e);
        }
    }

    /// Waits until the node can serve SQL, however long the other nodes take.
    static void awaitReady(QuorateNode node) {
        awaitReady(node, ChronoUnit.FOREVER.getDuration());
    }

    static void awaitReady(QuorateNode node, Duration timeout) {
        long began = System.nanoTime();
        String logged = null;
        while (true) {
            try {
                node.prepareLogins();
                return;
            } catch (QuorateException notYet) {
                Duration waited = Duration.ofNanos(System.nanoTime() - began);
                if (waited.compareTo(timeout) > 0) {
                    throw new IllegalStateException(
                            node.id() + " is not ready: " + notYet.getMessage(), notYet);
                }
                QuorateException why = node.monitor().sql().diagnose(notYet);
                String kind = why.sqlState() + why.hint();
                if (waited.toSeconds() >= NOTICE_SECONDS && !kind.equals(logged)) {
                    logged = kind;
                    log.warn(
                            "not ready yet node={} reason=\"{}\" detail=\"{}\" hint=\"{}\"",
                            node.id(),
                            why.message(),
                            Objects.requireNonNullElse(why.detail(), ""),
                            Objects.requireNonNullElse(why.hint(), ""));
                }
                LockSupport.parkNanos(PROBE_NANOS);
            }
        }
    }

    /// Logs every ten seconds what the node waits for, until the result is counted down.
    static CountDownLatch announceWait(NodeId self, List<NodeId> peers) {
        CountDownLatch ready = new CountDownLatch(1);
        Thread.ofVirtual()
                .name("announce-wait")
                .start(() -> {
                    try {
                        while (!ready.await(NOTICE_SECONDS, TimeUnit.SECONDS)) {
                            if (peers.equals(List.of(self))) {
                                log.warn("still starting node={}", self);
                            } else {
                                log.warn("waiting for a majority of the cluster peers={}", peers);
                            }
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        return ready;
    }

    /// Says why the node ends, and closes it as a termination signal would.
    static void exit(QuorateException why, int status) {
        System.err.println("quorate: " + FailureReport.sentence(why));
        Thread.ofPlatform().name("exit").start(() -> System.exit(status));
    }

    /// Makes SIGTERM and Ctrl-C exit with 0, where the JVM's 143 and 130 would tell a service manager of a failure.
    /// All shutdown hooks still run. Uses reflection, because the compiler's warning about `sun.misc` cannot be suppressed.
    static void exitNormallyOnSignals() {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle exit =
                    MethodHandles.lookup()
                            .findStatic(
                                    System.class,
                                    "exit",
                                    MethodType.methodType(void.class, int.class));
            Object exitNormally =
                    MethodHandleProxies.asInterfaceInstance(
                            handler,
                            MethodHandles.dropArguments(
                                    MethodHandles.insertArguments(exit, 0, 0), 0, signal));
            for (String name : List.of("TERM", "INT")) {
                signal.getMethod("handle", signal, handler)
                        .invoke(
                                null,
                                signal.getConstructor(String.class).newInstance(name),
                                exitNormally);
            }
        } catch (ReflectiveOperationException unavailable) {
            log.warn("signals cannot be handled, so a stop will not exit with 0", unavailable);
        }
    }

    /// Blocks until Ctrl-C or a termination signal, then closes.
    ///
    /// @param ready run as soon as a signal would be handled
    static int untilStopped(Runnable ready, AutoCloseable running) {
        CountDownLatch closed = new CountDownLatch(1);
        onShutdown(() -> {
            running.close();
            closed.countDown();
        });
        ready.run();
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    /// Closes something when the process ends.
    static void onShutdown(AutoCloseable running) {
        Runtime.getRuntime()
                .addShutdownHook(
                        Thread.ofPlatform()
                                .name("shutdown")
                                .unstarted(() -> {
                                    try {
                                        running.close();
                                    } catch (Exception | Error e) {
                                        log.error("did not close cleanly", e);
                                        endProcess();
                                    }
                                }));
    }
}
