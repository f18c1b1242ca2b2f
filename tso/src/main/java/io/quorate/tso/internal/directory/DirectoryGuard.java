package io.quorate.tso.internal.directory;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.nodes.DirectoryClaims;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node's copy of the claims, and refuses the connections of superseded directories. Safe
/// for several threads.
public final class DirectoryGuard implements Network.PeerGuard {
    private static final Logger log = LoggerFactory.getLogger(DirectoryGuard.class);

    private final Env env;
    private final Network network;
    private final Promise<QuorateException> superseded = new Promise<>();

    /// Written under this object's monitor, which is never held during I/O.
    private volatile DirectoryState state;

    private final ReentrantLock saving = new ReentrantLock();
    private DirectoryState saved; // guarded by saving
    private volatile boolean isClosed;

    /// Begins to guard the machine's network. Throws if the directory is known to be superseded.
    DirectoryGuard(Env machine, boolean isFirstVoter) {
        env = machine;
        network = machine.network();
        saved = DirectoryState.read(machine.disk(), isFirstVoter);
        state = saved;
        network.guardWith(this);
        network.repeatHandshakes(_ -> true);
        // Comes last, so that a refused directory keeps no connections from peers.
        requireCurrent(saved, machine.node());
    }

    /// Throws if one of these stopped nodes knows that another's directory is superseded. This takes
    /// the place of handshakes for nodes that start together in one process.
    public static void requireCurrent(Map<NodeId, Disk> disks) {
        Map<NodeId, DirectoryState> states = new TreeMap<>();
        disks.forEach((node, disk) -> states.put(node, DirectoryState.read(disk, false)));
        states.forEach((node, own) -> {
            DirectoryState informed = own;
            for (DirectoryState other : states.values()) {
                if (other.charterId() == own.charterId()) {
                    informed = informed.withClaims(other.claims());
                }
            }
            requireCurrent(informed, node);
        });
    }

    private static void requireCurrent(DirectoryState directory, NodeId node) {
        QuorateException refusal = directory.refusalAs(node);
        if (refusal != null) {
            throw refusal;
        }
    }

    @Override
    public ByteSlice credentials() {
        return Codecs.encode(DirectoryState.CODEC, state);
    }

    @Override
    public @Nullable String examine(NodeId peer, VersionRange release, ByteSlice credentials) {
        if (!credentials.isEmpty()) {
            DirectoryState theirs = Codecs.decode(DirectoryState.CODEC, credentials);
            if (theirs.charterId() != state.charterId()) {
                // Two clusters share no service except the one by which they report each other.
                return null;
            }
            learn(theirs.claims());
            QuorateException refusal = theirs.withClaims(state.claims()).refusalAs(peer);
            if (refusal != null) {
                return refusal.message();
            }
        }
        DirectoryState own = state;
        if (own.isWaiting()) {
            return "node %d has an empty data directory, and waits for a majority"
                    .formatted(env.node().value());
        }
        QuorateException refusal = own.refusalAs(env.node());
        return refusal == null ? null : refusal.message();
    }

    /// Takes committed claims. They apply at once, and are saved in the background.
    public void learn(DirectoryClaims claims) {
        DirectoryClaims before = update(known -> known.withClaims(claims)).claims();
        DirectoryClaims after = before.withAll(claims);
        if (after.equals(before) || isClosed) {
            return;
        }
        QuorateException refusal = state.refusalAs(env.node());
        network.repeatHandshakes(peer -> {
            DirectoryClaims.Claim claim = after.of(peer);
            return refusal != null
                    || (claim != null && claim.generation() > 0 && !claim.equals(before.of(peer)));
        });
        env.tasks()
                .start(
                        "save-claims",
                        () -> {
                            trySave();
                            if (refusal != null) {
                                superseded.complete(refusal);
                            }
                        });
    }

    /// Tells the listener once another directory holds this node. Its peers refuse it by then.
    public void whenSuperseded(Consumer<QuorateException> listener) {
        superseded.whenDone(listener);
    }

    DirectoryState state() {
        return state;
    }

    /// Lets a new directory act as its node. Its claim is saved first, since a restart would
    /// otherwise find the former directory's.
    void endWaiting() {
        save();
        update(known -> known.withWaiting(false));
        requireCurrent(state, env.node());
        network.repeatHandshakes(_ -> true);
    }

    /// Changes the state in memory, and returns the one before.
    synchronized DirectoryState update(UnaryOperator<DirectoryState> change) {
        DirectoryState before = state;
        state = change.apply(before);
        return before;
    }

    /// Makes the state durable, or throws. Writes no file before the cluster has a claim.
    void save() {
        saving.lock();
        try {
            DirectoryState current = state;
            if (!isClosed && !current.claims().isEmpty() && !current.equals(saved)) {
                current.write(env.disk());
                saved = current;
            }
        } finally {
            saving.unlock();
        }
    }

    /// As [#save], but a full disk stops no node: it learns the claims again after a restart.
    void trySave() {
        try {
            save();
        } catch (QuorateException failure) {
            log.warn("directory claims not saved reason=\"{}\"", failure.message());
        }
    }

    /// Saves what is left, and writes nothing afterwards.
    void close() {
        saving.lock();
        try {
            trySave();
            isClosed = true;
        } finally {
            saving.unlock();
        }
    }
}
