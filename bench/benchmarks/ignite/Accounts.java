import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.ignite.client.IgniteClient;
import org.apache.ignite.lang.ErrorGroups;
import org.apache.ignite.lang.IgniteException;
import org.apache.ignite.tx.Transaction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The client of `bench/run ignite`. It sends the same SQL to Quorate over JDBC, and to Ignite
/// through its Java client.
///
///     Accounts Quorate|Ignite HOST:PORT,... execute STATEMENT...
///     Accounts Quorate|Ignite HOST:PORT,... read|update|transfer ACCOUNTS CLIENTS WARM_UP SECONDS
///
/// Each change of a balance is also counted in its row. A run fails unless the sums of both columns
/// have grown by what its clients committed.
@NullMarked
public final class Accounts {
    private static final String READ = "SELECT id, balance FROM account WHERE id = ?";
    private static final String ADD =
            "UPDATE account SET balance = balance + ?, changes = changes + 1 WHERE id = ?";

    private final List<String> addresses;

    /// Shared by all sessions, and connected to all nodes. Null for Quorate.
    private final @Nullable IgniteClient ignite;

    private final LongAdder commits = new LongAdder();
    private volatile boolean isOver;

    private enum Workload {
        READ(0, 0),
        UPDATE(1, 1),
        TRANSFER(0, 2);

        final int balancePerCommit;
        final int changesPerCommit;

        Workload(int balancePerCommit, int changesPerCommit) {
            this.balancePerCommit = balancePerCommit;
            this.changesPerCommit = changesPerCommit;
        }
    }

    private record Books(long balance, long changes) {}

    private interface Session extends AutoCloseable {
        /// Returns the first value of a query's first row, or the count of any other statement.
        long execute(String sql, Object... arguments) throws SQLException;

        void begin() throws SQLException;

        void commit() throws SQLException;

        /// Ends the open transaction, if there is one.
        void rollBack() throws SQLException;

        @Override
        void close() throws SQLException;
    }

    private Accounts(List<String> addresses, @Nullable IgniteClient ignite) {
        this.addresses = addresses;
        this.ignite = ignite;
    }

    public static void main(String[] args) throws Exception {
        String[] addresses = args[1].split(",");
        List<String> rest = List.of(args).subList(3, args.length);
        try (IgniteClient ignite =
                args[0].equals("Ignite")
                        ? IgniteClient.builder().addresses(addresses).build()
                        : null) {
            Accounts client = new Accounts(List.of(addresses), ignite);
            if (args[2].equals("execute")) {
                try (Session session = client.connect(0)) {
                    for (String statement : rest) {
                        session.execute(statement);
                    }
                }
            } else {
                int[] numbers = rest.stream().mapToInt(Integer::parseInt).toArray();
                client.run(
                        Workload.valueOf(args[2].toUpperCase(Locale.ROOT)),
                        numbers[0],
                        numbers[1],
                        numbers[2],
                        numbers[3]);
            }
        }
    }

    private void run(Workload workload, int accounts, int clients, int warmUpSeconds, int seconds)
            throws Exception {
        Books before = books();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Long>> running =
                    IntStream.range(0, clients)
                            .mapToObj(n -> threads.submit(() -> work(workload, accounts, n)))
                            .toList();
            TimeUnit.SECONDS.sleep(warmUpSeconds);
            long startNanos = System.nanoTime();
            long earlier = commits.sum();
            TimeUnit.SECONDS.sleep(seconds);
            System.out.println(
                    "rate " + (commits.sum() - earlier) * 1e9 / (System.nanoTime() - startNanos));
            isOver = true;
            long conflicts = 0;
            for (Future<Long> each : running) {
                conflicts += each.get();
            }
            System.out.println("conflicts " + conflicts);
        }
        expect(
                new Books(
                        before.balance + workload.balancePerCommit * commits.sum(),
                        before.changes + workload.changesPerCommit * commits.sum()),
                books());
    }

    /// Works until the run is over, and returns how many transactions ended in a conflict.
    private long work(Workload workload, int accounts, int number) throws SQLException {
        long conflicts = 0;
        try (Session session = connect(number)) {
            while (!isOver) {
                int id = ThreadLocalRandom.current().nextInt(accounts);
                try {
                    switch (workload) {
                        case READ -> expect((long) id, session.execute(READ, id));
                        case UPDATE -> expect(1L, session.execute(ADD, 1L, id));
                        case TRANSFER -> {
                            int other = ThreadLocalRandom.current().nextInt(accounts);
                            session.begin();
                            expect(1L, session.execute(ADD, -1L, Math.min(id, other)));
                            expect(1L, session.execute(ADD, 1L, Math.max(id, other)));
                            session.commit();
                        }
                    }
                    commits.increment();
                } catch (SQLException | IgniteException e) {
                    if (!isConflict(e)) {
                        throw e;
                    }
                    session.rollBack();
                    conflicts++;
                }
            }
        }
        return conflicts;
    }

    private static boolean isConflict(Exception e) {
        return (e instanceof SQLException jdbc && "40001".equals(jdbc.getSQLState()))
                || (e instanceof IgniteException ignite
                        && ignite.code() == ErrorGroups.Transactions.ACQUIRE_LOCK_ERR);
    }

    /// Reads in a transaction, because outside one Ignite may miss the commits of other clients.
    private Books books() throws SQLException {
        try (Session session = connect(0)) {
            session.begin();
            Books books =
                    new Books(
                            session.execute("SELECT CAST(sum(balance) AS bigint) FROM account"),
                            session.execute("SELECT CAST(sum(changes) AS bigint) FROM account"));
            session.commit();
            return books;
        }
    }

    private static void expect(Object expected, Object found) {
        if (!found.equals(expected)) {
            throw new IllegalStateException("found " + found + " instead of " + expected);
        }
    }

    private Session connect(int number) throws SQLException {
        return ignite == null
                ? new JdbcSession(addresses.get(number % addresses.size()))
                : new IgniteSession(ignite);
    }

    private static final class JdbcSession implements Session {
        private final Connection connection;
        private final Map<String, PreparedStatement> prepared = new HashMap<>();

        JdbcSession(String address) throws SQLException {
            connection =
                    DriverManager.getConnection(
                            "jdbc:postgresql://" + address + "/quorate?user=quorate");
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        }

        @Override
        public long execute(String sql, Object... arguments) throws SQLException {
            PreparedStatement statement = prepared.get(sql);
            if (statement == null) {
                statement = connection.prepareStatement(sql);
                prepared.put(sql, statement);
            }
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            if (!statement.execute()) {
                return statement.getUpdateCount();
            }
            try (ResultSet rows = statement.getResultSet()) {
                expect(true, rows.next());
                return rows.getLong(1);
            }
        }

        @Override
        public void begin() throws SQLException {
            connection.setAutoCommit(false);
        }

        @Override
        public void commit() throws SQLException {
            connection.commit();
            connection.setAutoCommit(true);
        }

        @Override
        public void rollBack() throws SQLException {
            if (!connection.getAutoCommit()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    private static final class IgniteSession implements Session {
        private final IgniteClient client;
        private @Nullable Transaction transaction;

        IgniteSession(IgniteClient client) {
            this.client = client;
        }

        @Override
        public long execute(String sql, Object... arguments) {
            try (var rows = client.sql().execute(transaction, sql, arguments)) {
                return rows.hasRowSet()
                        ? rows.next().<Number>value(0).longValue()
                        : rows.affectedRows();
            }
        }

        @Override
        public void begin() {
            transaction = client.transactions().begin();
        }

        @Override
        public void commit() {
            Objects.requireNonNull(transaction).commit();
            transaction = null;
        }

        @Override
        public void rollBack() {
            if (transaction != null) {
                transaction.rollback();
                transaction = null;
            }
        }

        @Override
        public void close() {
            rollBack();
        }
    }
}
