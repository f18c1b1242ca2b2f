package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sim.locks.Interleaving.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A PostgreSQL server, whose sessions a test drives step by step.
public record PostgresDatabase(PostgresServer server) implements Interleaving.Database {
    @Override
    public boolean isQuorate() {
        return false;
    }

    @Override
    public Interleaving.Connection connect(int number) {
        return new Backend(this);
    }

    PostgresConnection open() {
        try {
            return server.connect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Backend implements Interleaving.Connection {
        private final PostgresDatabase postgres;
        private final PostgresConnection connection;
        private CompletableFuture<String> answer = CompletableFuture.completedFuture("");

        /// The text of the unnamed statement if the last request has described it; otherwise empty.
        private String described = "";

        Backend(PostgresDatabase postgres) {
            this.postgres = postgres;
            connection = postgres.open();
            execute(connection, "SET statement_timeout = 0");
        }

        @Override
        public void send(String statements) {
            assertThat(answer).as("the connection is free for %s", statements).isDone();
            answer =
                    CompletableFuture.supplyAsync(
                            () -> execute(connection, statements), Thread::startVirtualThread);
        }

        @Override
        public String ask(String statements) {
            assertThat(answer).as("the connection is free for %s", statements).isDone();
            return execute(connection, statements);
        }

        @Override
        public boolean isDone() {
            return endsWithin(Duration.ofMillis(10));
        }

        @Override
        public boolean endsWithin(Duration time) {
            return answer.copy()
                            .completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS)
                            .join()
                    != null;
        }

        @Override
        public String answer() {
            return answer.orTimeout(30, TimeUnit.SECONDS).join();
        }

        @Override
        public void close() {
            answer();
            execute(connection, "ROLLBACK");
            String processId = execute(connection, "SELECT pg_backend_pid()");
            connection.close();
            try (PostgresConnection other = postgres.open()) {
                String query = "SELECT pid FROM pg_stat_activity WHERE pid = " + processId;
                while (!execute(other, query).isEmpty()) {
                    Thread.onSpinWait();
                }
            }
        }

        private String execute(PostgresConnection connection, String statements) {
            String rows = "";
            for (String statement : statements.split("; ", -1)) {
                Request request = Request.parse(statement);
                Answer given =
                        switch (request) {
                            case Request.Plain(String sql) -> connection.ask(sql);
                            case Request.Copy(String sql, String data) -> connection.ask(sql, data);
                            case Request.Describe(String sql) -> connection.describe(sql);
                            case Request.Bind(String sql, List<String> values) ->
                                    connection.execute(sql.equals(described) ? null : sql, values);
                        };
                described =
                        request instanceof Request.Describe(String sql)
                                        && given instanceof Answer.Rows
                                ? sql
                                : "";
                switch (given) {
                    case Answer.Rows some -> rows = String.join(", ", some.rows());
                    case Answer.Failure failure -> {
                        return "ERROR " + failure.sqlState();
                    }
                }
            }
            return rows;
        }
    }
}
