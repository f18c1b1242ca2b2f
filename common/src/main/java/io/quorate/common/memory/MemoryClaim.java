package io.quorate.common.memory;

/// What one transaction uses of its node's memory, over all pools. A pool refuses a request that
/// exceeds its limit. A claim comes first, and makes a large transaction wait until others have
/// left enough room.
///
/// For the session's thread unless a method says otherwise.
public interface MemoryClaim {
    /// The claim of work that no client's transaction owns. It counts nothing and never waits.
    MemoryClaim NONE =
            new MemoryClaim() {
                @Override
                public void awaitRoom(long moreBytes) {}

                @Override
                public void add(long bytes) {}

                @Override
                public void standAside() {}

                @Override
                public void withoutWaiting(Runnable work) {
                    work.run();
                }
            };

    /// Waits until the transaction may use this many more bytes. Throws QUERY_CANCELED, or on a
    /// delegate the error that returns the statement to its gateway.
    void awaitRoom(long moreBytes);

    /// Counts bytes that are in use. Negative bytes release. From any thread; never waits.
    void add(long bytes);

    /// Gives the claim up, because the transaction waits for a lock or for its client. It claims
    /// again when it grows. From any thread.
    void standAside();

    /// Notes whether the session's statement waits in the queue of another node.
    default void setQueuedElsewhere(boolean isQueued) {}

    /// Runs work during which [#awaitRoom] returns at once.
    void withoutWaiting(Runnable work);
}
