package io.quorate.sql.ddl.lease;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sql.catalog.store.CatalogEdits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells nodes of a committed schema version. Each installs it and gives up its older leases, which the announcing node then
/// transfers for all of them in one entry of the oracle's log.
public final class Announcements {
    private static final long CALL_NANOS = 2_000_000_000L;

    /// How long an announcement waits for answers, and a node for the commits that need its old lease.
    private static final long ANSWER_NANOS = 100_000_000L;

    /// Nodes read a larger change from the catalog's regions.
    private static final long ROWS_BYTES_MAX = 256 << 10;

    /// The answer says whether the node has given up its older leases.
    private static final Service<Announcement, Boolean> SERVICE =
            new Service<>(
                    "schema-announcement",
                    Codecs.versioned(1, Codecs.of(Announcement.class)),
                    Codecs.of(Boolean.class));

    private final Env env;
    private final SchemaLeases leases;

    /// @param rows those in which the version differs from the one before; null if the receiver has to read them
    public record Announcement(long version, @Nullable List<CatalogEdits.Row> rows) {
        public static Announcement of(long version, CatalogEdits edits) {
            return new Announcement(version, edits.bytes() <= ROWS_BYTES_MAX ? edits.rows() : null);
        }
    }

    public Announcements(Env env, SchemaLeases leases) {
        this.env = env;
        this.leases = leases;
    }

    /// Answers the other nodes from now on.
    ///
    /// @param install installs the version or a later one; false if it could not
    public void serve(Predicate<Announcement> install) {
        env.network()
                .serve(SERVICE, (_, each) -> install.test(each) && giveUpBelow(each.version()));
    }

    /// Announces a version that this node has installed. Transfers its own leases, and those of the nodes that answer in time.
    public void send(Announcement announcement, Collection<NodeId> nodes) {
        long deadline = env.clock().nanos() + ANSWER_NANOS;
        Map<NodeId, Promise<Boolean>> answers = new LinkedHashMap<>();
        for (NodeId node : nodes) {
            if (!node.equals(env.node())) {
                Promise<Boolean> answer = new Promise<>();
                answers.put(node, answer);
                env.tasks().start("announce-schema", () -> tell(node, announcement, answer));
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

    /// @param answer whether the node leaves the transfer of its leases to this one; completed already if it is too late
    private void tell(NodeId node, Announcement announcement, Promise<Boolean> answer) {
        CallResult<Boolean> result = env.network().call(node, SERVICE, announcement, CALL_NANOS);
        boolean isLeftHere =
                result instanceof CallResult.Answered<Boolean>(Boolean hasGivenUp) && hasGivenUp;
        answer.complete(isLeftHere);
        if (isLeftHere && !Boolean.TRUE.equals(answer.peek())) {
            leases.transfer(List.of(node), announcement.version());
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
