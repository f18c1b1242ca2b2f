package io.quorate.sql.api;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.LoginLog;
import java.util.Map;

/// SQL on one node.
public interface SqlEngine {
    /// Opens a session for an authenticated user. `settings` are the start-up parameters that are settings (`application_name`,
    /// `TimeZone`, ...). Throws INVALID_CATALOG_NAME for a database that is not there, and
    /// UNDEFINED_OBJECT for an unknown setting.
    Session open(String user, String database, Map<String, String> settings, Client client);

    /// Forwards a cancel request to the node that has the session, which checks [Client#hasCancelKey].
    /// Throws CONNECTION_FAILURE if that node does not answer.
    void forwardCancel(int processId, int key);

    /// Completes an error on its way to a client with what the node knows of its cause. Never blocks.
    QuorateException diagnose(QuorateException error);

    /// A session for this process itself.
    default Session open(String user, String database, Map<String, String> settings) {
        return open(user, database, settings, Client.LOCAL);
    }

    /// What its clients may hold.
    ClientLimits limits();

    LoginLog loginLog();
}
