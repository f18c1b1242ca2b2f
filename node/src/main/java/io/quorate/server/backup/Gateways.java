package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;

/// The nodes through which a job reaches its cluster. Failures are [QuorateException]s with the server's codes.
public interface Gateways {
    int count();

    /// @param index from 0
    Connection connect(int index);

    /// A backup connection to one node. For one thread.
    interface Connection extends AutoCloseable {
        /// Sends a request of [io.quorate.sql.api.BackupWire] and returns the reply.
        ByteSlice call(ByteSlice request);

        @Override
        void close();
    }
}
