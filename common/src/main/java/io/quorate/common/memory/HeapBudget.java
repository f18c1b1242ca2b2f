package io.quorate.common.memory;

/// How a heap is divided. All nodes of a process share one.
public final class HeapBudget {
    /// The protocol's own limit.
    private static final long MESSAGE_BYTES_MAX = 0x3fff_fffe;

    private final long heapBytes;
    private final long spillableBytesMax;
    private final MemoryPool total;
    private final MemoryPool clients;
    private final MemoryPool sessions;
    private final MemoryPool traces;
    private final MemoryPool preparedPlans;
    private final MemoryPool backups;
    private final MemoryPool referenceTables;
    private final MemoryPool vectorCache;

    public HeapBudget(long heapBytes) {
        this(heapBytes, Long.MAX_VALUE);
    }

    /// @param spillableBytesMax see [#spillableBytesMax()]
    public HeapBudget(long heapBytes, long spillableBytesMax) {
        this.spillableBytesMax = spillableBytesMax;
        this.heapBytes = heapBytes;
        total = new MemoryPool("total memory", heapBytes / 4 * 3, null);
        clients = new MemoryPool("client memory", heapBytes / 2, total);
        sessions = new MemoryPool("total session state", heapBytes / 4, clients);
        traces = new MemoryPool("trace memory", heapBytes / 16, clients);
        preparedPlans = new MemoryPool("prepared plans", heapBytes / 16, total);
        backups = new MemoryPool("backup memory", heapBytes / 4, total);
        referenceTables = new MemoryPool("reference tables", heapBytes / 8, total);
        vectorCache = new MemoryPool("vector index cache", heapBytes / 16, total);
    }

    public static HeapBudget ofThisProcess() {
        return new HeapBudget(Runtime.getRuntime().maxMemory());
    }

    /// Clients, query operators and transactions together.
    public MemoryPool total() {
        return total;
    }

    /// Connections, their messages, running statements and session state.
    public MemoryPool clients() {
        return clients;
    }

    /// A pool for what one session keeps between statements.
    public MemoryPool newSessionState() {
        return new MemoryPool("session state", heapBytes / 8, sessions);
    }

    /// The open trace and the last trace of each session.
    public MemoryPool traces() {
        return traces;
    }

    /// The plans of the plan cache, of prepared statements and of routines, which can be dropped and made again.
    public MemoryPool preparedPlans() {
        return preparedPlans;
    }

    /// The buffers of backups and restores.
    public MemoryPool backups() {
        return backups;
    }

    /// The copies of reference tables.
    public MemoryPool referenceTables() {
        return referenceTables;
    }

    /// The cached centroids and postings of vector indexes.
    public MemoryPool vectorCache() {
        return vectorCache;
    }

    /// Caps the rows that a node's queries hold before they spill to disk, below the node's share of
    /// the heap. At 0 every operator spills.
    public long spillableBytesMax() {
        return spillableBytesMax;
    }

    public long vectorCacheBytesMax() {
        return heapBytes / 16;
    }

    /// What the indexes of the Raft logs may take for nodes that are away.
    public long logIndexBytesMax() {
        return heapBytes / 8;
    }

    public long planCacheBytesMax() {
        return heapBytes / 32;
    }

    public long messageBytesMax() {
        return Math.min(heapBytes / 8, MESSAGE_BYTES_MAX);
    }

    /// The default of `max_connections`: one for each MiB.
    public int connectionsMax() {
        return Math.clamp(heapBytes >> 20, 100, 10_000);
    }
}
