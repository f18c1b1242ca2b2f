package io.quorate.sql.ddl.lease;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sql.catalog.store.CatalogEdits;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells nodes of a committed schema version. Each installs it and gives up its older leases, which the announcing node then
/// transfers for all of them in one entry of the oracle's log.
///
/// A node installs a version only once it has seen a timestamp after its commit. The oracle's
/// leader draws one without a call, so it is told first, and the other nodes get its timestamp.
public final class Announcements {
    private static final long CALL_NANOS = 2_000_000_000L;

    /// How long an announcement waits for answers, and a node for the commits that need its old lease.
    private static final long ANSWER_NANOS = 100_000_000L;

    /// Nodes read a larger change from the catalog's regions.
    private static final long ROWS_BYTES_MAX = 256 << 10;

    private static final Service<Announcement, Answer> SERVICE =
            new Service<>(
                    "schema-announcement",
                    Codecs.versioned(1, Codecs.of(Announcement.class)),
                    Codecs.of(Answer.class));

    private final Env env;
    private final SchemaLeases leases;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;

    /// @param rows those in which the version differs from the one before; null if the receiver has to read them
    /// @param commit the version's commit timestamp; null if it is unknown
    /// @param seen the sender's last timestamp of the oracle; null without `commit`
    public record Announcement(
            long version,
            @Nullable List<CatalogEdits.Row> rows,
            @Added(1) @Nullable Timestamp commit,
            @Added(2) @Nullable Timestamp seen) {}

    /// @param hasGivenUp whether the node has given up its older leases
    /// @param seen its last timestamp of the oracle; null if the announcement had none
    record Answer(boolean hasGivenUp, @Added(1) @Nullable Timestamp seen) {}

    public Announcements(Env env, SchemaLeases leases, TimestampOracle oracle, ClusterMeta meta) {
        this.env = env;
        this.leases = leases;
        this.oracle = oracle;
        this.meta = meta;
    }

    /// Answers the other nodes from now on.
    ///
    /// @param install installs the version or a later one; false if it could not
    public void serve(Predicate<Announcement> install) {
        env.network()
                .serve(
                        SERVICE,
                        (_, each) -> {
                            noteSeen(each.seen());
                            boolean hasGivenUp = install.test(each) && giveUpBelow(each.version());
                            return new Answer(
                                    hasGivenUp, each.seen() == null ? null : oracle.lastSeen());
                        });
    }

    /// Announces a version that this node has committed and installed to all other nodes. Transfers
    /// its own leases, and those of the nodes that answer in time.
    public void spread(long version, CatalogEdits edits, Timestamp commit) {
        List<CatalogEdits.Row> rows = edits.bytes() <= ROWS_BYTES_MAX ? edits.rows() : null;
        List<NodeId> nodes = meta.nodes();
        Map<NodeId, Promise<Boolean>> told = Map.of();
        LockAuthority authority = meta.lockAuthority();
        NodeId leader = authority.leader();
        if (leader != null && rows != null && oracle.lastSeen().isBefore(commit)) {
            if (leader.equals(env.node())) {
                drawHere(authority);
            } else {
                Promise<Boolean> answer =
                        startTelling(
                                leader, new Announcement(version, rows, commit, oracle.lastSeen()));
                answer.await(env, ANSWER_NANOS);
                told = Map.of(leader, answer);
            }
        }
        send(new Announcement(version, rows, commit, oracle.lastSeen()), nodes, told);
    }

    /// Draws a timestamp, unless this node has just ceased to lead the oracle.
    private void drawHere(LockAuthority authority) {
        LockAuthority.Reading reading = authority.now();
        noteSeen(reading == null ? null : reading.time());
    }

    /// Has some nodes read a version that this node has installed, and transfers leases as [#spread] does.
    public void remind(long version, Collection<NodeId> nodes) {
        send(new Announcement(version, null, null, null), nodes, Map.of());
    }

    /// @param told the answers of the nodes to which the version has been sent already
    private void send(
            Announcement announcement,
            Collection<NodeId> nodes,
            Map<NodeId, Promise<Boolean>> told) {
        long deadline = env.clock().nanos() + ANSWER_NANOS;
        Map<NodeId, Promise<Boolean>> answers = new LinkedHashMap<>(told);
        for (NodeId node : nodes) {
            if (!node.equals(env.node()) && !told.containsKey(node)) {
                answers.put(node, startTelling(node, announcement));
            }
        }
        List<NodeId> ready = new ArrayList<>();
        if (giveUpBelow(announcement.version())) {
            ready.add(env.node());
        }
        answers.forEach((node, answer) -> {
            answer.await(env, Math.max(0, deadline - env.clock().nanos()));
            answer.complete(false);
            if (Boolean.TRUE.equals(answer.peek())) {
                ready.add(node);
            }
        });
        if (!ready.isEmpty()) {
            leases.transfer(ready, announcement.version());
        }
    }

    private Promise<Boolean> startTelling(NodeId node, Announcement announcement) {
        Promise<Boolean> answer = new Promise<>();
        env.tasks().start("announce-schema", () -> tell(node, announcement, answer));
        return answer;
    }

    /// @param answer whether the node leaves the transfer of its leases to this one; completed already if it is too late
    private void tell(NodeId node, Announcement announcement, Promise<Boolean> answer) {
        boolean isLeftHere = false;
        if (env.network().call(node, SERVICE, announcement, CALL_NANOS)
                instanceof CallResult.Answered<Answer>(Answer reply)) {
            noteSeen(reply.seen());
            isLeftHere = reply.hasGivenUp();
        }
        answer.complete(isLeftHere);
        if (isLeftHere && !Boolean.TRUE.equals(answer.peek())) {
            leases.transfer(List.of(node), announcement.version());
        }
    }

    private void noteSeen(@Nullable Timestamp seen) {
        if (seen != null) {
            oracle.noteSeen(seen);
        }
    }

    private boolean giveUpBelow(long version) {
        if (leases.giveUpBelow(version)) {
            return true;
        }
        leases.awaitDropBelow(version, ANSWER_NANOS);
        return leases.giveUpBelow(version);
    }
}
