package io.quorate.common.env;

import org.jspecify.annotations.Nullable;

/// A node of the cluster, and the one store it has. Positive.
public record NodeId(int value) implements Comparable<NodeId> {
    public NodeId {
        if (value <= 0) {
            throw new IllegalArgumentException("a node id is positive, not " + value);
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(value, other.value);
    }

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return value;
    }

    @Override
    public String toString() {
        return "n" + value;
    }
}
