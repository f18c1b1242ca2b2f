package io.quorate.sql.internal.replication;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.PiecedBytes;
import org.jspecify.annotations.Nullable;

/// The server's end of START_REPLICATION: the contents of CopyData messages in both directions. For the session's thread.
public interface ChangeStream extends AutoCloseable {
    /// Null if there is none at the moment.
    @Nullable PiecedBytes next();

    /// Returns a keepalive that may follow the results of all earlier calls of [#next]. For another thread, while a call of
    /// [#next] waits for the cluster.
    ByteSlice interimKeepalive();

    /// How long to wait for the client's messages before [#next] is called again.
    long pauseNanos();

    void receive(ByteSlice message);

    /// In place of [#next] while the client does not read. Throws if the stream is to end.
    void whileBlocked();

    /// Stores what the client has confirmed, and releases the slot.
    @Override
    void close();
}
