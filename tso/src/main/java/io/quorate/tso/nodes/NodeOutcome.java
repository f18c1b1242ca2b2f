package io.quorate.tso.nodes;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import java.util.Objects;

/// What came of a [NodeChange].
public sealed interface NodeOutcome {
    /// @param node the node that the change was about
    record Done(ClusterMap map, NodeId node) implements NodeOutcome {}

    /// Nothing changed.
    ///
    /// @param hint the next step
    record Refused(String message, String hint) implements NodeOutcome {
        static Refused of(QuorateException error) {
            return new Refused(error.message(), Objects.requireNonNullElse(error.hint(), ""));
        }

        public QuorateException error() {
            return new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, message)
                    .withHint(hint);
        }
    }
}
