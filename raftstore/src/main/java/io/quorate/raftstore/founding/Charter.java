package io.quorate.raftstore.founding;

import io.quorate.common.codec.Fixed;
import io.quorate.common.env.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a cluster was founded with. Agreed on once, and never changed.
///
/// @param id tells this founding from any other; 0 for clusters that are older than charters
/// @param firstVoters the nodes with which the first groups are born, and the disk that each had: only
///     on that disk does an empty replica mean that nothing happened yet
public record Charter(@Fixed long id, SortedMap<NodeId, @Fixed Long> firstVoters) {
    public Charter {
        firstVoters = Collections.unmodifiableSortedMap(new TreeMap<>(firstVoters));
    }

    /// With whom the first groups are born, if that disk was there; otherwise nobody.
    public List<NodeId> firstVoters(NodeId node, long disk) {
        Long counted = firstVoters.get(node);
        return counted != null && counted == disk ? List.copyOf(firstVoters.keySet()) : List.of();
    }
}
