package io.quorate.sql.lock.rpc;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.txn.api.WaitGraph.Blocker;
import java.util.List;

/// The services of the lock protocol and their encodings.
public final class LockWire {

    private static final Codec<Blocker> BLOCKER =
            Codecs.mapped(
                    Codecs.of(BlockingSession.class),
                    blocker ->
                            new BlockingSession(
                                    blocker instanceof Blocker.Queued, sessionOf(blocker)),
                    BlockingSession::toBlocker);

    public static final Service<LockSync, Reply> SYNC =
            new Service<>(
                    "lock-sync",
                    Codecs.versioned(1, LockSync.class),
                    Codecs.versioned(1, Reply.class));

    public static final Topic<LockNews> NEWS =
            new Topic<>("lock-news", Codecs.versioned(1, LockNews.class));

    public static final Service<WhoBlocks, List<Blocker>> BLOCKERS =
            new Service<>(
                    "lock-blockers",
                    Codecs.versioned(1, WhoBlocks.class),
                    Codecs.versioned(1, Codecs.list(BLOCKER)));

    public static final Service<ListLocks, LockListing> LIST =
            new Service<>(
                    "lock-list",
                    Codecs.versioned(1, ListLocks.class),
                    Codecs.versioned(1, LockListing.class));

    /// Asks the host which of these nodes may hold locks. Any other node returns them all.
    public static final Service<List<NodeId>, List<NodeId>> LEASED =
            new Service<>(
                    "lock-leased",
                    Codecs.versioned(1, Codecs.list(Codecs.of(NodeId.class))),
                    Codecs.versioned(1, Codecs.list(Codecs.of(NodeId.class))));

    /// Asks the host whom a session waits for.
    ///
    /// @param wholeQueue all conflicting requests ahead, instead of the nearest in each mode
    public record WhoBlocks(@Fixed int session, boolean wholeQueue) {}

    public record ListLocks() {}

    record BlockingSession(boolean isQueued, @Fixed int session) {
        Blocker toBlocker() {
            return isQueued ? new Blocker.Queued(session) : new Blocker.Holder(session);
        }
    }

    private LockWire() {}

    /// The process id in a blocker that the host named.
    public static int sessionOf(Blocker blocker) {
        return switch (blocker) {
            case Blocker.Holder(int session) -> session;
            case Blocker.Queued(int session) -> session;
            case Blocker.RowHolder _ ->
                    throw new IllegalArgumentException("the host knows no row locks");
        };
    }
}
