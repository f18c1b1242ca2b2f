package io.quorate.tests.sim;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Statements in a session of their own, as the wire protocol would carry them out.
public final class SqlConversation implements AutoCloseable {
    private static final int INT4_OID = 23;

    private final Session session;
    private final Outbox outbox;

    /// Of the prepared statements, by their texts.
    private final Map<String, String> names = new HashMap<>();

    private Supplier<Iterator<Pipeline.Upcoming>> following = Collections::emptyIterator;
    private Runnable beforeLookAhead = () -> {};

    /// The statement of [#describe], until the next one is parsed.
    private @Nullable Described described;

    private record Described(String sql, Prepared statement) {}

    /// A statement with the values of its parameters.
    public record Bound(String sql, List<Integer> values) {
        public String withLiterals() {
            String text = sql;
            for (int i = 0; i < values.size(); i++) {
                text = text.replace("$" + (i + 1), "" + values.get(i));
            }
            return text;
        }
    }

    public SqlConversation(Session session) {
        this.session = session;
        outbox = Outbox.of(session);
        session.setPipeline(
                new Pipeline() {
                    @Override
                    public Iterator<Upcoming> following(long waitNanos) {
                        Runnable due = beforeLookAhead;
                        beforeLookAhead = () -> {};
                        due.run();
                        return following.get();
                    }

                    @Override
                    public boolean reachesCommit() {
                        return Pipeline.reachesCommit(
                                following.get(),
                                () ->
                                        session.transactionStatus()
                                                == Session.TransactionStatus.IDLE);
                    }
                });
    }

    /// Runs once, in the session's thread, when it next asks for the rest of a pipeline.
    public void beforeLookAhead(Runnable action) {
        beforeLookAhead = action;
    }

    /// Carries out one statement and returns its rows; after an error the session is at its sync
    /// point, perhaps in a failed transaction.
    public List<@Nullable Object[]> execute(String sql) {
        return session.attend(() -> carryOut(sql, Stream.empty()));
    }

    /// As [#execute(String)], with one parameter in text form.
    ///
    /// @param type its oid; 0 lets the statement decide
    public List<@Nullable Object[]> execute(String sql, int type, @Nullable String value) {
        List<@Nullable ByteSlice> values =
                Collections.singletonList(value == null ? null : ByteSlice.utf8(value));
        return session.attend(() ->
                carryOut(() -> session.prepare(sql, new int[] {type}), values, Stream.empty()));
    }

    /// Parses and describes the unnamed statement in an exchange of its own. No type is declared.
    public void describe(String sql) {
        described = null;
        session.attend(() -> {
            try {
                described =
                        new Described(sql, session.revalidate(session.prepare(sql, new int[0])));
            } catch (QuorateException error) {
                session.fail(error);
                throw error;
            } finally {
                session.sync();
            }
            return true;
        });
    }

    /// Runs a statement with values in text form. It is parsed first, unless it was just described.
    public List<@Nullable Object[]> execute(String sql, List<String> values) {
        List<@Nullable ByteSlice> sent = new ArrayList<>();
        values.forEach(value -> sent.add(ByteSlice.utf8(value)));
        Described last = described;
        Supplier<Prepared> statement =
                () ->
                        session.revalidate(
                                last != null && last.sql().equals(sql)
                                        ? last.statement()
                                        : session.prepare(sql, new int[0]));
        return session.attend(() -> carryOut(statement, sent, Stream.empty()));
    }

    /// Binds a query to a named portal, and fetches its first row.
    public List<@Nullable Object[]> fetchFirst(String sql) {
        return session.attend(() -> {
            List<@Nullable Object[]> rows = new ArrayList<>();
            try {
                Portal portal =
                        session.bind(
                                "first",
                                session.prepare(sql, new int[0]),
                                List.of(),
                                new boolean[0]);
                session.expectSync();
                portal.execute(1, row -> outbox.send(() -> rows.add(row)));
                session.sync();
            } catch (QuorateException error) {
                throw failed(error);
            }
            return rows;
        });
    }

    /// Prepares a named statement without running it.
    public void prepare(String name, String sql) {
        session.attend(() -> {
            Prepared prepared = session.prepare(name, sql, new int[0]);
            session.sync();
            return prepared;
        });
    }

    /// Carries out COPY FROM STDIN.
    public void copyIn(String sql, String data) {
        copyIn(sql, Stream.of(data));
    }

    /// Takes each piece of the input when the one before it has been sent.
    public void copyIn(String sql, Stream<String> data) {
        session.attend(() -> carryOut(sql, data));
    }

    private List<@Nullable Object[]> carryOut(String sql, Stream<String> copyData) {
        return carryOut(() -> session.prepare(sql, new int[0]), List.of(), copyData);
    }

    private List<@Nullable Object[]> carryOut(
            Supplier<Prepared> statement,
            List<@Nullable ByteSlice> values,
            Stream<String> copyData) {
        described = null;
        List<@Nullable Object[]> rows = new ArrayList<>();
        try (Portal portal = session.bind(statement.get(), values, new boolean[values.size()])) {
            session.expectSync();
            if (execute(portal, rows) instanceof Portal.Outcome.CopyIn(CopyInSink sink)) {
                copyData.map(ByteSlice::utf8).forEach(sink::data);
                sink.finish();
            }
            if (session.transactionStatus() != Session.TransactionStatus.IDLE) {
                session.settle();
            }
        } catch (QuorateException error) {
            throw failed(error);
        }
        session.sync();
        return rows;
    }

    private Portal.Outcome execute(Portal portal, List<@Nullable Object[]> rows) {
        return portal.execute(0, row -> outbox.send(() -> rows.add(row)));
    }

    /// Brings the session to its sync point, and returns the error that the client gets.
    private QuorateException failed(QuorateException error) {
        QuorateException sent = session.fail(error);
        session.sync();
        return sent;
    }

    /// Runs statements as a client's pipeline: one request, and one Sync at its end. Returns the rows of each.
    public List<List<@Nullable Object[]>> pipeline(List<String> statements) {
        List<List<@Nullable Object[]>> results = new ArrayList<>();
        pipeline(statements, (rows, _) -> results.add(rows));
        return results;
    }

    /// @param results told the rows and the tag of each statement, up to the first error
    public void pipeline(
            List<String> statements, BiConsumer<List<@Nullable Object[]>, String> results) {
        pipeline(statements, Pipeline.Upcoming::of, results);
    }

    /// A pipeline as psycopg 3 sends it: each text is prepared once under a name, and its integers are binary.
    public void pipelinePrepared(List<Bound> statements) {
        pipeline(statements, this::prepared, (_, _) -> {});
    }

    private Pipeline.Upcoming prepared(Bound statement) {
        int[] types = new int[statement.values().size()];
        Arrays.fill(types, INT4_OID);
        boolean[] binary = new boolean[types.length];
        Arrays.fill(binary, true);
        List<@Nullable ByteSlice> values = new ArrayList<>();
        statement
                .values()
                .forEach(value ->
                        values.add(
                                ByteSlice.wrap(
                                        ByteBuffer.allocate(Integer.BYTES).putInt(value).array())));
        return new Pipeline.Upcoming(
                session.prepared(nameOf(statement.sql())),
                statement.sql(),
                types,
                values,
                binary,
                0);
    }

    private String nameOf(String sql) {
        return names.computeIfAbsent(sql, _ -> "s" + names.size());
    }

    private Portal bind(Pipeline.Upcoming next) {
        Prepared prepared = next.prepared();
        if (prepared == null) {
            prepared =
                    next.values().isEmpty()
                            ? session.prepare(next.sql(), next.parameterTypes())
                            : session.prepare(
                                    nameOf(next.sql()), next.sql(), next.parameterTypes());
        }
        return session.bind(prepared, next.values(), next.binary());
    }

    private <S> void pipeline(
            List<S> statements,
            Function<S, Pipeline.Upcoming> sent,
            BiConsumer<List<@Nullable Object[]>, String> results) {
        session.attend(() -> {
            try {
                for (int i = 0; i < statements.size(); i++) {
                    List<S> rest = statements.subList(i + 1, statements.size());
                    following = () -> rest.stream().map(sent).iterator();
                    List<@Nullable Object[]> rows = new ArrayList<>();
                    try (Portal portal = bind(sent.apply(statements.get(i)))) {
                        if (rest.isEmpty()) {
                            session.expectSync();
                        }
                        String tag = ((Portal.Outcome.Complete) execute(portal, rows)).tag();
                        outbox.send(() -> results.accept(rows, tag));
                    }
                }
                session.sync();
            } catch (QuorateException error) {
                throw failed(error);
            } finally {
                following = Collections::emptyIterator;
            }
            return true;
        });
    }

    /// The round trips between nodes that the session has waited for.
    public long roundTrips() {
        return session.attend(() -> Trace.current().roundTrips());
    }

    /// The payloads of the notifications that have arrived since the last call.
    public List<String> takeNotifications() {
        return session.takeNotifications().stream().map(Session.Notification::payload).toList();
    }

    /// The messages of the notices since the last call.
    public List<String> takeNotices() {
        return session.takeNotices().stream().map(Session.Notice::message).toList();
    }

    /// Passes the messages of later notices on as they are raised, as a connection does.
    public void sendNoticesTo(Consumer<String> client) {
        session.sendNoticesTo(notice -> client.accept(notice.message()));
    }

    /// From any thread: ends the statement that runs.
    public void cancel() {
        session.cancel();
    }

    /// Leaves the transaction, if there is one.
    public void rollback() {
        if (session.transactionStatus() != Session.TransactionStatus.IDLE) {
            execute("ROLLBACK");
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
