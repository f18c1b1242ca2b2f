package io.quorate.tests.sim.scale;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.Pipeline.Upcoming;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.tests.sim.Outbox;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Drives a session as PostgreSQL's JDBC driver does through the wire protocol: statements stay prepared, BEGIN goes with the
/// first statement, and a batch is one pipeline. For one thread of the session's node.
final class SimClient {
    private static final int INT4 = 23;
    private static final int VARCHAR = 1043;
    private static final int NUMERIC = 1700;

    private final Session session;
    private final Outbox outbox;
    private final NodeMeter meter;
    private final Map<String, Prepared> prepared = new HashMap<>();
    private List<Upcoming> following = List.of();
    private boolean autoCommits = true;

    /// @param count of rows, from the command's tag; 0 if it has none
    record Result(List<ResultColumn> columns, List<@Nullable Object[]> rows, int count) {
        /// @param column from 0
        @Nullable String text(int row, int column) {
            Object value = rows.get(row)[column];
            if (value == null) {
                return null;
            }
            ByteWriter out = new ByteWriter();
            columns.get(column).writeText(value, out);
            return out.toSlice().toUtf8();
        }
    }

    SimClient(Session session, NodeMeter meter) {
        this.session = session;
        this.meter = meter;
        outbox = Outbox.of(session);
        session.setPipeline(_ -> following.iterator());
    }

    void setAutoCommit(boolean commits) {
        autoCommits = commits;
    }

    /// Runs a statement once for each list of parameters, in one request.
    List<Result> execute(String sql, List<List<Object>> parameterLists) throws SQLException {
        boolean begins = !autoCommits && isIdle();
        return request(
                parameterLists.size(),
                () -> {
                    if (begins) {
                        run(statement("BEGIN", List.of()), null);
                    }
                    List<Upcoming> all =
                            parameterLists.stream().map(each -> statement(sql, each)).toList();
                    List<Result> results = new ArrayList<>();
                    for (int i = 0; i < all.size(); i++) {
                        following = all.subList(i + 1, all.size());
                        if (following.isEmpty()) {
                            session.expectSync();
                        }
                        results.add(run(all.get(i), null));
                    }
                    return results;
                });
    }

    /// @param command COMMIT or ROLLBACK
    void endTransaction(String command) throws SQLException {
        if (!isIdle()) {
            execute(command, List.of(List.of()));
        }
    }

    long copyIn(String sql, String data) throws SQLException {
        return request(1, () -> run(statement(sql, List.of()), data)).count();
    }

    void close() {
        session.close();
    }

    private boolean isIdle() {
        return session.transactionStatus() == Session.TransactionStatus.IDLE;
    }

    /// Everything up to a Sync.
    private <T> T request(int statements, Supplier<T> body) throws SQLException {
        meter.charge(Work.CLIENT_STATEMENT, statements);
        meter.awaitProcessor();
        try {
            return session.attend(() -> {
                try {
                    T result = body.get();
                    session.sync();
                    return result;
                } catch (QuorateException error) {
                    following = List.of();
                    session.fail();
                    session.sync();
                    throw error;
                }
            });
        } catch (QuorateException error) {
            throw new SQLException(error.message(), error.code().sqlState(), error);
        } finally {
            meter.chargeRegionRequests();
        }
    }

    private Upcoming statement(String sql, List<Object> parameters) {
        int[] types = parameters.stream().mapToInt(SimClient::typeOf).toArray();
        List<@Nullable ByteSlice> values = new ArrayList<>();
        parameters.forEach(value -> values.add(ByteSlice.utf8(value.toString())));
        Prepared plan =
                prepared.computeIfAbsent(
                        sql, _ -> session.prepare("S_" + prepared.size(), numbered(sql), types));
        return new Upcoming(plan, "", types, values, new boolean[types.length], 0);
    }

    private Result run(Upcoming statement, @Nullable String copyData) {
        Prepared plan = session.revalidate(Objects.requireNonNull(statement.prepared()));
        List<@Nullable Object[]> rows = new ArrayList<>();
        try (Portal portal = session.bind(plan, statement.values(), statement.binary())) {
            Portal.Outcome outcome = portal.execute(0, row -> outbox.send(() -> rows.add(row)));
            String tag;
            if (outcome instanceof Portal.Outcome.CopyIn(CopyInSink sink)) {
                sink.data(ByteSlice.utf8(Objects.requireNonNull(copyData)));
                tag = sink.finish();
            } else {
                tag = ((Portal.Outcome.Complete) outcome).tag();
            }
            String last = tag.substring(tag.lastIndexOf(' ') + 1);
            int count = Character.isDigit(last.charAt(0)) ? Integer.parseInt(last) : 0;
            return new Result(portal.columns(), rows, count);
        }
    }

    private static int typeOf(Object value) {
        return switch (value) {
            case Integer _ -> INT4;
            case String _ -> VARCHAR;
            case BigDecimal _ -> NUMERIC;
            default -> throw new IllegalArgumentException("a parameter of " + value.getClass());
        };
    }

    /// Takes every question mark for a parameter.
    private static String numbered(String sql) {
        String[] parts = sql.split("\\?", -1);
        StringBuilder text = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            text.append('$').append(i).append(parts[i]);
        }
        return text.toString();
    }
}
