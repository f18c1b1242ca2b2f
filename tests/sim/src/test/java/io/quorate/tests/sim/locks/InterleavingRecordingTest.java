package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Writes PostgreSQL's answers into the scripts of the files named by `-Dquorate.record=NAME,NAME`.
@EnabledIfSystemProperty(named = "quorate.record", matches = ".+")
class InterleavingRecordingTest {
    @Test
    void recordsAnswers() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start().orElseThrow()) {
            for (String name : System.getProperty("quorate.record").split(",", -1)) {
                Path file = Interleaving.FOLDER.resolve(name + ".txt");
                List<Interleaving> scripts = Interleaving.read(file);
                assertThat(scripts).isNotEmpty();
                StringBuilder text =
                        new StringBuilder(String.join("\n", scripts.getFirst().setup()) + "\n");
                scripts.forEach(script -> text.append(script.run(new Postgres(server)).text()));
                Files.writeString(file, text);
            }
        }
    }

    private record Postgres(PostgresServer server) implements Interleaving.Database {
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
    }

    private static final class Backend implements Interleaving.Connection {
        private final Postgres postgres;
        private final PostgresConnection connection;
        private CompletableFuture<String> answer = CompletableFuture.completedFuture("");

        Backend(Postgres postgres) {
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
        public boolean isDone() {
            return answer.copy().completeOnTimeout(null, 10, TimeUnit.MILLISECONDS).join() != null;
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

        private static String execute(PostgresConnection connection, String statements) {
            String rows = "";
            for (String statement : statements.split("; ", -1)) {
                switch (connection.ask(statement)) {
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
