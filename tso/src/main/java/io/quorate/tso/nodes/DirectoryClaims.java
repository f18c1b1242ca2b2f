package io.quorate.tso.nodes;

import io.quorate.common.codec.Fixed;
import io.quorate.common.env.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Says which data directory holds each node. The oracle's group replicates it.
///
/// The first committed claim of a generation wins. Copies hold only committed claims, so they can be
/// merged in any order.
public record DirectoryClaims(SortedMap<NodeId, Claim> byNode) {
    public static final DirectoryClaims EMPTY = new DirectoryClaims(new TreeMap<>());

    /// @param generation 0 for a directory that already held the node when claims began; each new or
    ///     moved directory takes the next
    /// @param directory the directory's random id
    /// @param address at which the node ran when it made the claim
    public record Claim(long generation, @Fixed long directory, String address) {}

    public DirectoryClaims {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    public @Nullable Claim of(NodeId node) {
        return byNode.get(node);
    }

    /// Adds a claim, unless the node has one of the same or a later generation.
    public DirectoryClaims with(NodeId node, Claim claim) {
        Claim known = of(node);
        if (known != null && known.generation() >= claim.generation()) {
            return this;
        }
        TreeMap<NodeId, Claim> next = new TreeMap<>(byNode);
        next.put(node, claim);
        return new DirectoryClaims(next);
    }

    public DirectoryClaims withAll(DirectoryClaims other) {
        DirectoryClaims merged = this;
        for (Map.Entry<NodeId, Claim> entry : other.byNode.entrySet()) {
            merged = merged.with(entry.getKey(), entry.getValue());
        }
        return merged;
    }
}
