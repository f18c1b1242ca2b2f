package io.quorate.sql.internal.login;

import io.quorate.sql.api.Client;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// A client whose statements are Quorate's own. The cluster's defaults do not limit its session,
/// and `log_statement` logs only its schema changes.
public interface InternalClient extends Client {
    /// The client of work that a node does by itself.
    InternalClient BACKGROUND =
            new InternalClient() {
                @Override
                public @Nullable InetSocketAddress address() {
                    return null;
                }

                @Override
                public void disconnect() {}
            };

    /// Returns whether even its statements without tables renew the node's catalog and take a
    /// timestamp. A client that says no has to check that catalog itself.
    default boolean needsMajority() {
        return true;
    }

    /// As [#needsMajority()], for any client.
    static boolean needsMajority(Client client) {
        return !(client instanceof InternalClient own) || own.needsMajority();
    }
}
