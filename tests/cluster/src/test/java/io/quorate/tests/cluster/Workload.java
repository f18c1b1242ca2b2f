package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Counters.State;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;

/// Clients that write to [Counters] through all nodes, and the check that what they were told is true.
public final class Workload implements AutoCloseable {
    private static final int CLIENTS = 4;

    private final Notebook notebook;
    private final List<CountingClient> clients;
    private final State expected = State.empty(CLIENTS);

    /// Makes the tables.
    ///
    /// @param notes a file outside of the cluster, which is made
    public Workload(List<String> urls, Path notes) throws IOException, SQLException {
        Counters.create(urls.getFirst(), CLIENTS);
        notebook = new Notebook(notes);
        clients =
                IntStream.range(0, CLIENTS)
                        .mapToObj(number -> new CountingClient(number, urls, notebook))
                        .toList();
    }

    public void start() {
        clients.forEach(CountingClient::start);
    }

    /// Ends once the outcome of every write is known.
    public void stop() throws InterruptedException {
        for (CountingClient client : clients) {
            client.stop();
        }
    }

    /// Waits until so many more writes are acknowledged.
    public void awaitWrites(int count) {
        long target = acknowledged() + count;
        Await.until(count + " more writes are acknowledged", () -> acknowledged() >= target);
    }

    long acknowledged() {
        return clients.stream().mapToLong(CountingClient::acknowledged).sum();
    }

    /// Writes whose answer was lost.
    long unanswered() {
        return clients.stream().mapToLong(CountingClient::unanswered).sum();
    }

    /// The node shows each write that happened, once, and no other. To be called while stopped.
    public void check(String url) throws IOException, SQLException {
        notebook.readOn().forEach(line -> expected.add(line.client(), line.write()));
        State actual = State.read(url);
        assertThat(actual.lacks(expected)).as("lost writes").isZero();
        assertThat(expected.lacks(actual)).as("writes applied twice").isZero();
    }

    @Override
    public void close() throws IOException {
        notebook.close();
    }
}
