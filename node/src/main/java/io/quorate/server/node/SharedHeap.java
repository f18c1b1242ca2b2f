package io.quorate.server.node;

import io.quorate.common.memory.HeapBudget;
import io.quorate.txn.api.WriteMemory;

/// The heap of this process.
///
/// @param nodes how many live on it
/// @param writes what all their transactions may hold together
public record SharedHeap(int nodes, WriteMemory writes) {
    public static SharedHeap of(int nodes) {
        return new SharedHeap(nodes, WriteMemory.ofHeap());
    }

    public HeapBudget budget() {
        return writes.heap();
    }
}
