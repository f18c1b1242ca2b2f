package io.quorate.common.env.scheduler;

import java.util.function.BooleanSupplier;

/// An event loop without a thread: the carriers of a [Shard] run it, one at a time.
public interface Poller {
    /// Runs the loop's tasks and handles ready sockets. If there are none, blocks while `mayBlock` holds, until one is
    /// ready or [#wakeUp] is called. Returns false once the loop is closed.
    boolean poll(BooleanSupplier mayBlock);

    /// Ends the current or the next blocking poll. For any thread.
    void wakeUp();

    /// Whether tasks wait for the next poll.
    boolean hasTasks();

    /// Closes the loop and its sockets, and waits for that.
    void close();
}
