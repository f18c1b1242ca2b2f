package io.quorate.pgwire;

import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoEvent;
import io.netty.channel.nio.NioIoHandle;
import io.netty.channel.nio.NioIoOps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for the sockets of an event loop, and passes their events to Netty's channels. Netty's `NioIoHandler` does the same,
/// but repeats each wake-up, and also wakes a loop that is not waiting. Either costs up to three system calls.
///
/// No wake-up is lost: the loop sets `isWaiting` and then looks for work; a waker publishes its work and then reads `isWaiting`.
/// All methods but [#wakeUp] are for the loop's thread.
final class SocketSelector {
    private static final Logger log = LoggerFactory.getLogger(SocketSelector.class);

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Selector selector;
    private final AtomicBoolean isWaiting = new AtomicBoolean();
    private final Consumer<SelectionKey> onReady = this::handle;

    SocketSelector() {
        try {
            selector = Selector.open();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot open a selector", failure);
        }
    }

    IoRegistration register(NioIoHandle handle) throws ClosedChannelException {
        SelectionKey key = handle.selectableChannel().register(selector, 0);
        Registration registration = new Registration(handle, key);
        key.attach(registration);
        handle.registered();
        return registration;
    }

    /// Handles the ready sockets, after waiting for a first one or for [#wakeUp].
    ///
    /// @param waitNanos gives the longest wait, which is 0 if the loop has work
    void select(LongSupplier waitNanos) {
        isWaiting.set(true);
        try {
            long millis = Math.ceilDiv(waitNanos.getAsLong(), NANOS_PER_MILLI);
            if (millis > 0) {
                // An interrupt that was left set would end every wait at once.
                Thread.interrupted();
                selector.select(onReady, millis);
            } else {
                isWaiting.set(false);
                selector.selectNow(onReady);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot poll sockets", failure);
        } finally {
            isWaiting.set(false);
        }
    }

    /// Ends the current wait, if there is one. For any thread.
    void wakeUp() {
        if (isWaiting.get() && isWaiting.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    void closeChannels() {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            ((Registration) key.attachment()).close();
        }
    }

    void close() {
        try {
            selector.close();
        } catch (IOException failure) {
            log.warn("could not close a selector", failure);
        }
    }

    private void handle(SelectionKey key) {
        isWaiting.set(false);
        Registration registration = (Registration) key.attachment();
        try {
            registration.handle.handle(registration, new Ready(NioIoOps.valueOf(key.readyOps())));
        } catch (CancelledKeyException closed) {
            registration.close();
        }
    }

    private record Ready(NioIoOps ops) implements NioIoEvent {}

    private static final class Registration implements IoRegistration {
        private final NioIoHandle handle;
        private final SelectionKey key;
        private final AtomicBoolean isCancelled = new AtomicBoolean();

        Registration(NioIoHandle handle, SelectionKey key) {
            this.handle = handle;
            this.key = key;
        }

        /// Netty's channels expect their key here.
        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T attachment() {
            return (T) key;
        }

        @Override
        public long submit(IoOps ops) {
            if (!isValid()) {
                return -1;
            }
            int interests = ((NioIoOps) ops).value();
            key.interestOps(interests);
            return interests;
        }

        @Override
        public boolean isValid() {
            return key.isValid();
        }

        @Override
        public boolean cancel() {
            if (isCancelled.getAndSet(true)) {
                return false;
            }
            key.cancel();
            handle.unregistered();
            return true;
        }

        void close() {
            cancel();
            try {
                handle.close();
            } catch (Exception failure) {
                log.warn("could not close a channel", failure);
            }
        }
    }
}
