package io.quorate.sql.session.body;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;

/// Limits the depth of a session's routine calls, and makes sure that its stack holds them.
///
/// The stack that a call takes depends on its statement and on the JIT compiler, and an embedded
/// node does not choose the size of its stack. So a recursion [moves its frames][Tasks#spillStack]
/// to the heap at intervals, where they count as statement memory.
final class CallStack {
    private static final int DEPTH_MAX = 1_000;

    /// The most calls on the carrier's stack. The JVM's default of 1 MiB leaves 64 KiB for each.
    private static final int UNSPILLED_CALLS_MAX = 16;

    /// An estimate of the frames of one call.
    private static final long CALL_BYTES = 8 << 10;

    private final Tasks tasks;

    /// The calls up to this depth have their frames on the heap.
    private int spilledDepth;

    CallStack(Tasks tasks) {
        this.tasks = tasks;
    }

    /// Makes room for a call at a depth, from 1. Throws 54001 beyond the limit. Returns the bytes that
    /// it has [pinned][StatementMemory#pin] for the call.
    long enter(int depth) {
        if (depth > DEPTH_MAX) {
            throw new QuorateException(
                            ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withDetail("Calls of routines can be nested " + DEPTH_MAX + " deep.");
        }
        spilledDepth = Math.min(spilledDepth, depth - 1);
        if (depth - spilledDepth > UNSPILLED_CALLS_MAX) {
            tasks.spillStack();
            spilledDepth = depth - 1;
        }
        if (depth <= UNSPILLED_CALLS_MAX) {
            return 0;
        }
        StatementMemory.pin(CALL_BYTES);
        return CALL_BYTES;
    }
}
