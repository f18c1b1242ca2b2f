package io.quorate.sql.catalog.statistics;

import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.common.env.Promise;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.lock.model.LockListing;
import java.util.List;
import java.util.function.Supplier;

/// The sessions and locks of all nodes that answer.
public record ClusterActivity(List<SessionActivity> sessions, LockListing locks) {

    /// Asks for both at once, so that silent nodes cost one timeout.
    public static ClusterActivity gather(
            Env env, ClusterSessions sessions, Supplier<LockListing> locks) {
        Promise<List<SessionActivity>> open = new Promise<>();
        Promise<LockListing> held = new Promise<>();
        Parallel.all(
                env,
                "cluster-activity",
                2,
                List.of(() -> held.complete(locks.get()), () -> open.complete(sessions.all())));
        return new ClusterActivity(open.await(), held.await());
    }
}
