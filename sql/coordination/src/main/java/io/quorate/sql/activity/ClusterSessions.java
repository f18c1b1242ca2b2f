package io.quorate.sql.activity;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.ProcessIds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The sessions of all nodes. The number of a session tells its node.
public final class ClusterSessions {
    private static final long CALL_NANOS = 1_000_000_000L;

    private final Env env;
    private final Supplier<List<NodeId>> nodes;

    /// The sessions of one node. For any thread.
    public interface Own {
        List<SessionActivity> all();

        /// Cancels what a session runs; false where there is no such session.
        boolean cancel(int processId);

        /// As [#cancel], but only if the key is that of the session's client.
        boolean cancelWithKey(int processId, int key);

        /// Ends a session and its connection; false where there is no such session.
        boolean end(int processId);
    }

    /// @param nodes all of the cluster
    public ClusterSessions(Env env, Supplier<List<NodeId>> nodes, Own own) {
        this.env = env;
        this.nodes = nodes;
        env.network()
                .serve(
                        SessionWire.SERVICE,
                        (_, request) ->
                                switch (request) {
                                    case SessionWire.Request.ListAll() -> listing(own.all());
                                    case SessionWire.Request.Cancel(int processId) ->
                                            new SessionWire.Reply(own.cancel(processId), List.of());
                                    case SessionWire.Request.CancelWithKey(
                                                    int processId,
                                                    int key) ->
                                            new SessionWire.Reply(
                                                    own.cancelWithKey(processId, key), List.of());
                                    case SessionWire.Request.End(int processId) ->
                                            new SessionWire.Reply(own.end(processId), List.of());
                                });
    }

    private SessionWire.Reply listing(List<SessionActivity> sessions) {
        List<Integer> walSenders =
                sessions.stream()
                        .filter(SessionActivity::isWalSender)
                        .map(SessionActivity::processId)
                        .toList();
        List<Integer> queued =
                sessions.stream()
                        .filter(SessionActivity::isQueued)
                        .map(SessionActivity::processId)
                        .toList();
        return new SessionWire.Reply(
                true,
                sessions,
                walSenders,
                sessions.stream()
                        .map(each -> Check.present(each.encryption(), "the session is local"))
                        .toList(),
                queued.isEmpty() ? null : queued);
    }

    /// Of all nodes that answer.
    public List<SessionActivity> all() {
        List<SessionActivity> all = new ArrayList<>();
        new Broadcast<>(env, SessionWire.SERVICE, CALL_NANOS)
                .ask(nodes.get(), new SessionWire.Request.ListAll())
                .forEach((_, reply) -> all.addAll(reply.sessions()));
        Cancellation.check();
        return all;
    }

    /// Those that are connected to a database, on all nodes that answer.
    public List<SessionActivity> in(long database) {
        return all().stream().filter(session -> session.database() == database).toList();
    }

    /// As [Own#cancel]. Throws CONNECTION_FAILURE where the session's node does not answer.
    public boolean cancel(int processId) {
        return tell(processId, new SessionWire.Request.Cancel(processId));
    }

    /// As [Own#cancelWithKey]. Throws CONNECTION_FAILURE where the session's node does not answer.
    public void cancelWithKey(int processId, int key) {
        tell(processId, new SessionWire.Request.CancelWithKey(processId, key));
    }

    /// As [Own#end]. Throws CONNECTION_FAILURE where the session's node does not answer.
    public boolean end(int processId) {
        return tell(processId, new SessionWire.Request.End(processId));
    }

    private boolean tell(int processId, SessionWire.Request request) {
        for (NodeId node : nodes.get()) {
            if (ProcessIds.isOn(node, processId)) {
                return switch (ask(node, request)) {
                    case CallResult.Answered<SessionWire.Reply>(SessionWire.Reply reply) ->
                            reply.isFound();
                    case CallResult.NotSent<SessionWire.Reply> _,
                            CallResult.NoAnswer<SessionWire.Reply> _ ->
                            throw new QuorateException(
                                    ErrorCode.CONNECTION_FAILURE,
                                    "node "
                                            + node.value()
                                            + ", which has that session, does not answer");
                };
            }
        }
        return false;
    }

    private CallResult<SessionWire.Reply> ask(NodeId node, SessionWire.Request request) {
        CallResult<SessionWire.Reply> result =
                env.network().call(node, SessionWire.SERVICE, request, CALL_NANOS);
        Cancellation.check();
        return result;
    }
}
