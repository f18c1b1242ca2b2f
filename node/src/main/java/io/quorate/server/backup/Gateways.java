package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/// The nodes through which a job reaches its cluster. Failures are [QuorateException]s with the server's codes.
public interface Gateways {
    int count();

    /// @param index from 0
    Connection connect(int index);

    /// The pool that counts the buffers of this process; null in a command, which has a heap of its own.
    default @Nullable MemoryPool memory() {
        return null;
    }

    /// A backup connection to one node. For one thread.
    interface Connection extends AutoCloseable {
        /// Sends a request of [io.quorate.sql.api.BackupWire] and returns the reply.
        ByteSlice call(ByteSlice request);

        @Override
        void close();
    }
}
