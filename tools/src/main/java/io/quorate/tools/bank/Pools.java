package io.quorate.tools.bank;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.tools.bank.BankConfig.Isolation;
import io.quorate.tools.bank.BankConfig.TransactionMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/// Connections of one transaction mode: a HikariCP pool for each node. A node whose connection failed
/// is left out for a moment, so that its clients go to the others.
final class Pools implements AutoCloseable {
    private static final long AVOID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CONNECTION_TIMEOUT_MILLIS = 1_000;

    private final List<HikariDataSource> pools = new ArrayList<>();
    private final AtomicLongArray avoidUntilNanos;

    /// @param mode null for a server without that setting
    /// @param clients how many threads ask for connections at the same time
    Pools(List<String> urls, @Nullable TransactionMode mode, Isolation isolation, int clients) {
        long now = System.nanoTime();
        avoidUntilNanos = new AtomicLongArray(urls.size());
        for (int node = 0; node < urls.size(); node++) {
            pools.add(open(urls.get(node), mode, isolation, clients));
            avoidUntilNanos.set(node, now);
        }
    }

    private static HikariDataSource open(
            String url, @Nullable TransactionMode mode, Isolation isolation, int clients) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(connectionsTo(url));
        config.setMaximumPoolSize(clients);
        config.setMinimumIdle(0);
        config.setConnectionTimeout(CONNECTION_TIMEOUT_MILLIS);
        config.setInitializationFailTimeout(-1);
        if (mode != null) {
            config.setConnectionInitSql("SET transaction_mode = '" + mode.setting() + "'");
        }
        config.setTransactionIsolation("TRANSACTION_" + isolation.name());
        config.setIsolateInternalQueries(true);
        config.setAutoCommit(false);
        return new HikariDataSource(config);
    }

    private static PGSimpleDataSource connectionsTo(String url) {
        return new PGSimpleDataSource() {
            private static final long serialVersionUID = 1;

            @Override
            public Connection getConnection() throws SQLException {
                Properties defaults = new Properties();
                defaults.setProperty("loginTimeout", Integer.toString(getLoginTimeout()));
                return Bank.connect(url, defaults);
            }
        };
    }

    /// The number of some node that is not known to be down; of any if all are.
    int pickNode() {
        return pickNode(ThreadLocalRandom.current().nextInt(pools.size()));
    }

    /// The same node for a client each time, unless it is known to be down. So a slow node holds up only its own clients.
    int pickNode(int client) {
        int first = client % pools.size();
        long now = System.nanoTime();
        for (int i = 0; i < pools.size(); i++) {
            int node = (first + i) % pools.size();
            if (avoidUntilNanos.get(node) - now <= 0) {
                return node;
            }
        }
        return first;
    }

    Connection connect(int node) throws SQLException {
        return pools.get(node).getConnection();
    }

    /// Leaves the node out for a moment if the error says that it cannot answer.
    void avoidIfUnavailable(int node, SQLException error) {
        if (SqlStates.isUnavailable(error)) {
            avoidUntilNanos.set(node, System.nanoTime() + AVOID_NANOS);
        }
    }

    @Override
    public void close() {
        pools.forEach(HikariDataSource::close);
    }
}
