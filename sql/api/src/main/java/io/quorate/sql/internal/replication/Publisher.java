package io.quorate.sql.internal.replication;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A connection to the server that a subscription reads. For one thread at a time. It ends when the work that opened it is
/// cancelled.
///
/// Errors of the server and of the network have the code CONNECTION_FAILURE, with the server's SQLSTATE if it sent one.
public interface Publisher extends AutoCloseable {
    /// The first byte of a piece of a large message in [Changes], unless the piece is the last.
    char PIECE = '+';

    /// The first byte of the last piece of a large message in [Changes].
    char LAST_PIECE = '.';

    interface Connector {
        /// @param application the `application_name`, unless the connection string has one
        /// @param replicates whether the connection also takes replication commands
        Publisher connect(ConnectionString target, String application, boolean replicates);
    }

    /// Runs one statement or replication command, and returns its rows as text.
    List<List<@Nullable String>> query(String sql);

    /// Runs COPY TO STDOUT. The result gives its data in batches, cut anywhere, and then null.
    Supplier<@Nullable ByteSlice> copy(String sql);

    /// Starts streaming the transactions that commit at or after a position, with version 1 of `pgoutput`.
    ///
    /// @param publications quoted names, separated by commas
    Changes stream(String slot, long position, String publications);

    /// Can be repeated.
    @Override
    void close();

    interface Changes {
        /// The next message of `pgoutput`, or the next piece of a large one; null if none has arrived.
        @Nullable ByteSlice poll();

        /// The position of the last message or keepalive.
        long position();

        /// How long ago the server last sent anything.
        long silenceNanos();

        /// Lets the slot advance to a position, and asks for a keepalive.
        void confirm(long position);
    }
}
