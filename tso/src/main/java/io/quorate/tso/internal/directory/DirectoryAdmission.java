package io.quorate.tso.internal.directory;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.internal.Periodic;
import io.quorate.raftstore.Founding;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.DirectoryClaims.Claim;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import io.quorate.tso.rpc.TsoService;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the oracle record that this data directory holds its node.
///
/// A new directory waits for that before it opens a replica. A directory with data claims its node
/// in the background, because the oracle's majority may need its replica.
public final class DirectoryAdmission implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DirectoryAdmission.class);
    private static final long CALL_NANOS = 2_000_000_000L;
    private static final long PROBE_NANOS = 1_000_000_000L;
    private static final long RETRY_FIRST_NANOS = 20_000_000L;
    private static final long RETRY_NANOS = 500_000_000L;

    /// Asks whether another process runs as the caller's node. It stores nothing, and is called at
    /// any cluster version.
    static final Service<Boolean, Vacancy> VACANCY =
            new Service<>(
                    "node-vacancy",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Vacancy.class));

    /// Passes on committed claims. The receiver saves them before it answers.
    static final Service<DirectoryClaims, Boolean> CLAIMS =
            new Service<>(
                    "directory-claims",
                    Codecs.versioned(1, DirectoryClaims.class),
                    Codecs.versioned(1, Codecs.NOTHING));

    /// @param map keeps the caller up to date, which gets no heartbeats while it waits
    record Vacancy(boolean isTaken, ClusterMap map) {}

    private final Env env;
    private final NodeRecord self;
    private final NodeDirectory nodes;
    private final DirectoryGuard guard;
    private final Periodic claiming;

    /// Whether this run has drawn an id for its new address. Owned by the claiming thread.
    private boolean hasNewId;

    /// Begins to guard the network. Throws if the directory is known to be superseded.
    ///
    /// @param machine the environment from before the bootstrap
    public DirectoryAdmission(
            Env machine, Founding founding, NodeRecord self, NodeDirectory nodes) {
        this.env = founding.env();
        this.self = self;
        this.nodes = nodes;
        guard = new DirectoryGuard(machine, !founding.firstVoters().isEmpty());
        claiming =
                new Periodic(
                        env,
                        "claim-directory",
                        Periodic.Option.STARTS_AT_ONCE,
                        Periodic.Option.CANCELLABLE);
    }

    public DirectoryGuard guard() {
        return guard;
    }

    /// Returns once the directory may act as its node. A new one waits for a majority without a time
    /// limit, and throws if the node turns out to run elsewhere or to be removed.
    public void await() {
        if (guard.state().isWaiting()) {
            Backoff backoff = new Backoff(env, RETRY_FIRST_NANOS, RETRY_NANOS);
            while (!Priority.SYSTEM.call(this::tryAdmission)) {
                backoff.pause();
            }
            guard.endWaiting();
        }
        env.network().serve(VACANCY, (from, _) -> new Vacancy(isRunning(from), nodes.map()));
        env.network()
                .serve(
                        CLAIMS,
                        (_, claims) -> {
                            guard.learn(claims);
                            guard.trySave();
                            return true;
                        });
        AtomicBoolean hasStarted = new AtomicBoolean();
        nodes.subscribe(map -> {
            if (map.isReplicated() && !hasStarted.getAndSet(true)) {
                claiming.start(RETRY_NANOS, this::claimInBackground);
            }
        });
    }

    @Override
    public void close() {
        claiming.stop();
        guard.close();
    }

    /// Asks for the vacancy after the majority, which prevents this order of events:
    ///
    /// 1. Nodes 2 and 3 are down, and an empty directory waits to become node 3.
    /// 2. The real node 3 starts, and forms a majority with node 1.
    /// 3. That majority commits the claim, and so loses node 3.
    private boolean tryAdmission() {
        NodeId leader = leaderWithMajority();
        TsoReply.CurrentMap current =
                leader == null
                        ? null
                        : askOracle(new TsoRequest.ReadMap(), TsoReply.CurrentMap.class);
        if (current != null) {
            nodes.learn(current.map());
        }
        Set<NodeId> confirming = requireVacancy();
        if (current == null || !current.map().isReplicated()) {
            return false;
        }
        // Only the leader is sure to reach every node of its majority.
        if (!confirming.contains(leader)) {
            return false;
        }
        DirectoryState state = guard.state();
        Claim known = state.claims().of(self.id());
        long id = state.ids().getLast();
        if (known != null && known.directory() == id) {
            return commit(known);
        }
        return commit(new Claim(known == null ? 1 : known.generation() + 1, id, self.address()));
    }

    /// Has the oracle commit an entry without effect, and returns its leader; null if that fails. A
    /// read would prove less, since a leader's lease outlasts its majority.
    private @Nullable NodeId leaderWithMajority() {
        Map<NodeId, TsoReply> replies =
                askMembers(
                        new TsoRequest.ReleaseSchemaLeases(self.id(), 0), TsoReply.Released.class);
        return replies.keySet().stream().findFirst().orElse(null);
    }

    /// Returns the members that reach no other process as this node. Throws if a member does.
    private Set<NodeId> requireVacancy() {
        Map<NodeId, Vacancy> replies =
                new Broadcast<>(env, VACANCY, CALL_NANOS).ask(others(), true);
        for (Vacancy vacancy : replies.values()) {
            nodes.learn(vacancy.map());
            if (vacancy.isTaken()) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "node %d is already running on another data directory"
                                        .formatted(self.id().value()))
                        .withHint(
                                "Stop it first, or add a new node with an empty data directory and --join, without --id.");
            }
        }
        QuorateException refusal = nodes.map().migrated().refusal(self.id(), self.versions());
        if (refusal != null) {
            throw refusal;
        }
        return replies.keySet();
    }

    /// Calls the oracle's service, which a running node of any release has and a waiting one lacks.
    private boolean isRunning(NodeId node) {
        return env.network().call(node, TsoService.service(), new TsoRequest.ReadMap(), PROBE_NANOS)
                instanceof CallResult.Answered<TsoReply>;
    }

    private void claimInBackground() {
        try {
            Claim claim = missingClaim();
            if (claim == null || Priority.SYSTEM.call(() -> commit(claim))) {
                claiming.requestStop();
            }
        } catch (QuorateException failure) {
            log.info("the directory is claimed later reason=\"{}\"", failure.message());
        }
    }

    /// Returns the claim that a directory with data has to make; null if there is none. At a new
    /// address it takes a new id, which supersedes a copy that was left at the old one.
    private @Nullable Claim missingClaim() {
        DirectoryState state = guard.state();
        Claim known = state.claims().of(self.id());
        if (known == null) {
            return new Claim(0, state.ids().getLast(), self.address());
        }
        if (known.address().equals(self.address()) || state.refusalAs(self.id()) != null) {
            return null;
        }
        if (!hasNewId) {
            long id = env.random().nextLong();
            guard.update(before -> before.withId(id, known.directory()));
            hasNewId = true;
        }
        guard.save();
        return new Claim(known.generation() + 1, guard.state().ids().getLast(), self.address());
    }

    /// Proposes a claim, and returns whether it has won. All members that answer have it by then.
    private boolean commit(Claim claim) {
        TsoReply.Claims reply =
                askOracle(new TsoRequest.ClaimDirectory(self.id(), claim), TsoReply.Claims.class);
        if (reply == null) {
            return false;
        }
        guard.learn(reply.claims());
        if (!claim.equals(reply.claims().of(self.id()))) {
            return false;
        }
        new Broadcast<>(env, CLAIMS, CALL_NANOS).ask(others(), reply.claims());
        log.info("directory claimed node={} generation={}", self.id(), claim.generation());
        return true;
    }

    /// Returns the reply of the oracle's leader; null if no leader answers.
    private <R extends TsoReply> @Nullable R askOracle(TsoRequest request, Class<R> expected) {
        return askMembers(request, expected).values().stream()
                .map(expected::cast)
                .findFirst()
                .orElse(null);
    }

    /// Asks all members, since a node without replicas knows no leader. Keeps the expected replies.
    private Map<NodeId, TsoReply> askMembers(TsoRequest request, Class<?> expected) {
        Map<NodeId, TsoReply> replies =
                new Broadcast<>(env, TsoService.service(), CALL_NANOS)
                        .askUntil(nodes.members(), request, expected::isInstance);
        replies.values().removeIf(reply -> !expected.isInstance(reply));
        return replies;
    }

    private List<NodeId> others() {
        return nodes.members().stream().filter(node -> !node.equals(self.id())).toList();
    }
}
