package io.quorate.txn.read;

import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// How many parts of a pushed-down scan run at once. It grows by one with each result, up to one part per processor of the nodes
/// that hold the data, which are taken to be like this one. Large results keep it narrow: they wait in memory for one reader.
final class ScanWidth {
    private static final int PARTS_MIN = 4;

    /// Per processor of this node. Bounds the memory of results that turn out larger than all before them.
    private static final int PARTS_PER_PROCESSOR_MAX = 4;

    private static final long AHEAD_BYTES_MAX = 4L << 20;

    private final int processors;
    private final Set<NodeId> nodes = new TreeSet<>();
    private int resultBytesMax = 1;
    private int parts = PARTS_MIN;

    ScanWidth(int processors) {
        this.processors = processors;
    }

    int parts() {
        return parts;
    }

    /// How far one part may run ahead of the reader.
    long aheadBytes() {
        return AHEAD_BYTES_MAX / parts;
    }

    void addResult(List<NodeId> replicas, int bytes) {
        nodes.addAll(replicas);
        resultBytesMax = Math.max(resultBytesMax, bytes);
        int capacity = processors * Math.min(nodes.size(), PARTS_PER_PROCESSOR_MAX);
        parts =
                Math.clamp(
                        Math.min(capacity, AHEAD_BYTES_MAX / resultBytesMax), PARTS_MIN, parts + 1);
    }
}
