package io.quorate.server.node;

import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import java.util.List;
import java.util.Map;

/// The version of PostgreSQL of a whole cluster. It is no stored setting: a new cluster gives it to
/// its four initial databases in one transaction, and later databases inherit it from a template.
public final class ClusterPostgresVersion {
    public static final int DEFAULT = 15;

    private static final int NEWER = 18;
    private static final String PRISTINE = "template0";
    private static final List<String> DATABASES =
            List.of(PRISTINE, "template1", "postgres", QuorateSql.DATABASE);
    private static final long PAUSE_NANOS_MIN = 10_000_000L;
    private static final long PAUSE_NANOS_MAX = 1_000_000_000L;
    private static final long RETRY_NANOS_MAX = 120_000_000_000L;

    private final Env env;
    private final QuorateSql sql;

    ClusterPostgresVersion(Env env, QuorateSql sql) {
        this.env = env;
        this.sql = sql;
    }

    /// Throws [IllegalArgumentException] unless a cluster can have this version.
    public static void check(int major) {
        if (major != DEFAULT && major != NEWER) {
            throw new IllegalArgumentException(
                    "the version of PostgreSQL is %d or %d, not %d"
                            .formatted(DEFAULT, NEWER, major));
        }
    }

    /// Gives a new cluster its version, before any client connects. Several nodes may do so at once.
    /// One that comes late changes nothing, since `template0` has the version by then.
    public void initialize(int major) {
        Backoff backoff = new Backoff(env, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        while (true) {
            try {
                if (sql.postgresVersionOf(PRISTINE) != major) {
                    alterDatabases(major);
                }
                return;
            } catch (QuorateException failure) {
                if (failure.code().isDeterministic() || backoff.spentNanos() > RETRY_NANOS_MAX) {
                    throw failure;
                }
                backoff.pause();
            }
        }
    }

    /// Throws [IllegalStateException] if an existing cluster has another version.
    public void require(int major) {
        int present = sql.postgresVersionOf(PRISTINE);
        if (present != major) {
            throw new IllegalStateException(
                    "the cluster exists already as PostgreSQL %d, not %d; leave out the version, and change its databases with ALTER DATABASE name POSTGRES_VERSION %d"
                            .formatted(present, major, major));
        }
    }

    private void alterDatabases(int major) {
        try (Session session = sql.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            session.attend(() -> {
                for (String database : DATABASES) {
                    String statement = "ALTER DATABASE " + database + " POSTGRES_VERSION " + major;
                    try (Portal portal =
                            session.bind(
                                    session.prepare(statement, new int[0]),
                                    List.of(),
                                    new boolean[0])) {
                        portal.execute(0, _ -> {});
                    }
                }
                session.sync();
                return true;
            });
        }
    }
}
