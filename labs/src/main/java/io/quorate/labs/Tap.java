package io.quorate.labs;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.inspect.RaftMessage;
import io.quorate.region.api.RegionCall;
import org.jspecify.annotations.Nullable;

/// Lets a lab lose and change the messages of simulated nodes. By default everything passes unchanged.
///
/// This is also how a lab turns a safety rule off: it takes from a message what the rule would check, or answers in place of the
/// node that should be asked. So the nodes' own code has no such switch. A call to a region appears as its `RegionRequest`.
interface Tap {
    Tap NONE = new Tap() {};

    /// The call that a gateway sends in place of this one.
    default RegionCall rewrite(NodeId from, RegionCall call) {
        return call;
    }

    /// A reply that the caller assumes without asking; null if it asks.
    default @Nullable Object guess(NodeId from, Object request) {
        return null;
    }

    /// If this returns false the request is lost, and the call times out.
    default boolean sends(NodeId from, NodeId to, Object request) {
        return true;
    }

    /// Sees a reply as it arrives. If this returns false the reply is lost, and the call times out.
    default boolean passes(NodeId from, NodeId to, Object request, Object reply) {
        return true;
    }

    /// The reply that the caller acts on.
    ///
    /// @param reply null if none came
    default @Nullable Object interpret(
            NodeId from, String service, Object request, @Nullable Object reply) {
        return reply;
    }

    /// The message that leaves in place of this one.
    default RaftMessage outgoing(NodeId from, NodeId to, RaftMessage message) {
        return message;
    }

    /// The message that the receiver acts on.
    default RaftMessage incoming(NodeId to, RaftMessage message) {
        return message;
    }

    /// Whether a node takes its peers' votes and acknowledgements for granted.
    default boolean assumesApproval(NodeId node) {
        return false;
    }
}
