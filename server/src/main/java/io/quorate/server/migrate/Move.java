package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.rows.ChangeTracker;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import java.sql.SQLException;
import java.util.function.Consumer;

/// A migration whose database exists, as one attempt of a step sees it.
///
/// @param from a connection to the source
/// @param to a connection to the new database
/// @param out takes the lines of the report
record Move(
        Tasks tasks,
        Source source,
        Target target,
        SqlClient from,
        SqlClient to,
        MigrationState state,
        Consent consent,
        Consumer<String> out) {
    Direction forward() {
        return new Direction(tasks, from, to, consent, out);
    }

    Direction backward() {
        return new Direction(tasks, to, from, consent, out);
    }

    Replication replication() {
        return new Replication(forward(), state.name());
    }

    /// Drops the stream from the source. The nodes connect for that, so they first get this command's password.
    void dropReplication() throws SQLException {
        Replication replication = replication();
        if (replication.exists() && replication.hasSlot()) {
            replication.renew(source.address().withPasswords());
        }
        replication.drop();
    }

    ChangeTracker tracker() {
        return new ChangeTracker(tasks, target, to, state.name());
    }

    boolean isFinished() throws SQLException {
        return state.isVerified() && !replication().isEnabled();
    }

    boolean isStandby() throws SQLException {
        return state.isStandby(to, target.database());
    }

    Fence sourceFence() {
        return new Fence(forward(), state.name());
    }

    Fence targetFence() {
        return new Fence(backward(), state.name());
    }
}
