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

    /// Returns whether its statements first catch up with the cluster's catalog, which needs a
    /// majority. A client that says no reads no table, and checks the node's catalog itself.
    default boolean needsCurrentCatalog() {
        return true;
    }
}
