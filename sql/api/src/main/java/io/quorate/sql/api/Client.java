package io.quorate.sql.api;

import io.quorate.common.error.QuorateException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Who a session is for.
public interface Client {
    /// Somebody in this process, who stays.
    Client LOCAL =
            new Client() {
                @Override
                public @Nullable InetSocketAddress address() {
                    return null;
                }

                @Override
                public void disconnect() {}
            };

    /// Where it calls from; null where that is no address of the internet.
    @Nullable InetSocketAddress address();

    /// The server's end of its connection; null if it has no connection of the PostgreSQL protocol.
    default @Nullable InetSocketAddress serverAddress() {
        return null;
    }

    /// The TLS session of that connection; null without encryption. From any thread.
    default @Nullable SSLSession tls() {
        return null;
    }

    /// Whether the server that it connected to accepts TLS.
    default boolean wasOfferedTls() {
        return false;
    }

    /// Whether this is the secret that it was given for cancel requests. From any thread.
    default boolean hasCancelKey(int key) {
        return false;
    }

    /// Whether its statements count in `pg_stat_statements`, the metrics and the slow-statement log.
    default boolean isMonitored() {
        return true;
    }

    /// Says that [Session#takeNotifications] has news. From any thread; does not block.
    default void wake() {}

    /// A schema change has given a statement other result columns before it returned a row. True if the client can still
    /// be told of the new ones; otherwise the statement fails.
    default boolean redescribe(Prepared statement, List<ResultColumn> columns) {
        return false;
    }

    /// A transaction block that has written is about to commit. An error rolls it back. For fault injection.
    default void beforeCommit() {}

    /// A transaction that has written is committed, and the client has not been told yet. For fault injection.
    default void afterCommit() {}

    /// Ends its connection, and with it the session: it gets ADMIN_SHUTDOWN. From any thread; does not
    /// wait for the end.
    void disconnect();

    /// As [#disconnect()], with another error for the client.
    default void disconnect(QuorateException reason) {
        disconnect();
    }
}
