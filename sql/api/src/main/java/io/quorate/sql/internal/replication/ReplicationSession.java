package io.quorate.sql.internal.replication;

import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A session that may take the commands of the replication protocol beside SQL.
public interface ReplicationSession extends Session {
    /// The start-up parameter that asks for this, and its value.
    String SETTING = "replication";

    String LOGICAL = "database";

    /// Carries out the text of a simple query; null if it is SQL, or the session did not ask for replication.
    @Nullable Reply runCommand(String text);

    /// @param columns empty if there is no row
    /// @param stream to be run to its end before the command completes
    record Reply(
            String tag,
            List<ResultColumn> columns,
            List<@Nullable Object> row,
            @Nullable ChangeStream stream) {}
}
