package io.quorate.pgwire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.quorate.common.env.scheduler.Poller;
import io.quorate.common.env.scheduler.Shard;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A Netty event loop that the carriers of a [Shard] run in turn. Its thread is the carrier that is polling.
final class CarrierEventLoop extends AbstractScheduledEventExecutor
        implements IoEventLoop, ThreadAwareExecutor, Poller {
    /// So many tasks run before the sockets are looked at again.
    private static final int TASKS_MAX = 1024;

    private static final long IDLE_NANOS = 1_000_000_000L;

    private final Shard shard;
    private final IoHandler handler;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Promise<Boolean> terminated =
            new DefaultPromise<>(ImmediateEventExecutor.INSTANCE) {
                @Override
                protected void checkDeadLock() {
                    // The immediate executor takes every thread for its own.
                }
            };

    private volatile @Nullable Thread owner;
    private volatile boolean isClosing;
    private volatile boolean isClosed;

    CarrierEventLoop(Shard shard) {
        this.shard = shard;
        handler = NioIoHandler.newFactory().newHandler(this);
    }

    boolean isDedicated() {
        return !shard.runsThreads();
    }

    @Override
    public boolean poll(BooleanSupplier mayBlock) {
        if (isClosed) {
            return false;
        }
        owner = Thread.currentThread();
        try {
            runTasks();
            if (isClosing) {
                destroy();
                return false;
            }
            handler.run(new Wait(mayBlock));
            for (Runnable due = pollScheduledTask(); due != null; due = pollScheduledTask()) {
                tasks.add(due);
            }
            runTasks();
            return true;
        } finally {
            owner = null;
        }
    }

    private void runTasks() {
        for (int count = 0; count < TASKS_MAX; count++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            safeExecute(task);
        }
    }

    private void destroy() {
        handler.prepareToDestroy();
        runAllTasks();
        cancelScheduledTasks();
        isClosed = true;
        runAllTasks();
        handler.destroy();
        terminated.trySuccess(true);
    }

    private void runAllTasks() {
        while (hasTasks()) {
            runTasks();
        }
    }

    @Override
    public void wakeUp() {
        handler.wakeup();
    }

    @Override
    public boolean hasTasks() {
        return !tasks.isEmpty();
    }

    @Override
    public void close() {
        shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (inEventLoop()) {
            return;
        }
        if (isClosed && tasks.remove(task)) {
            throw new RejectedExecutionException("the event loop is closed");
        }
        shard.requestPoll();
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread.equals(owner);
    }

    @Override
    public boolean isExecutorThread(Thread thread) {
        return inEventLoop(thread);
    }

    @Override
    public IoEventLoop next() {
        return this;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's bootstraps still register through it.
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<IoRegistration> register(IoHandle handle) {
        Promise<IoRegistration> registered = newPromise();
        Runnable task =
                () -> {
                    try {
                        registered.trySuccess(handler.register(handle));
                    } catch (Exception failure) {
                        registered.tryFailure(failure);
                    }
                };
        if (inEventLoop()) {
            task.run();
        } else {
            execute(task);
        }
        return registered;
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return handler.isCompatible(type);
    }

    @Override
    public boolean isIoType(Class<? extends IoHandler> type) {
        return type.equals(handler.getClass());
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        shutdown();
        return terminated;
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        if (!isClosing) {
            execute(() -> isClosing = true);
        }
    }

    @Override
    public Future<?> terminationFuture() {
        return terminated;
    }

    @Override
    public boolean isShuttingDown() {
        return isClosing;
    }

    @Override
    public boolean isShutdown() {
        return isClosed;
    }

    @Override
    public boolean isTerminated() {
        return terminated.isDone();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }

    /// How long one poll may block.
    private final class Wait implements IoHandlerContext {
        private final BooleanSupplier mayBlock;

        Wait(BooleanSupplier mayBlock) {
            this.mayBlock = mayBlock;
        }

        /// The delay decides. Netty clears its wake-up flag only on this path, and pays two system calls per poll while
        /// it is set.
        @Override
        public boolean canBlock() {
            return true;
        }

        @Override
        public long delayNanos(long nowNanos) {
            if (!mayBlock.getAsBoolean() || hasTasks()) {
                return 0;
            }
            long next = nextScheduledTaskNano();
            return next < 0 ? IDLE_NANOS : next;
        }

        @Override
        public long deadlineNanos() {
            return ticker().nanoTime() + delayNanos(System.nanoTime());
        }
    }
}
