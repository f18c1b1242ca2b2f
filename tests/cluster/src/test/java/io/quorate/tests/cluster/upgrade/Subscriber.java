package io.quorate.tests.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A second database that subscribes to the workload's tables through all nodes, so that an upgrade affects both the
/// publisher and the subscriber. An entry that is applied twice violates its primary key, and stops the subscription.
final class Subscriber {
    private static final String WRITES = "SELECT coalesce(sum(value), -1) FROM counter";

    private final String publisherUrl;
    private final String url;

    /// Returns after the initial copy.
    Subscriber(List<String> urls) throws SQLException {
        publisherUrl = urls.getFirst();
        url = publisherUrl.replace("/quorate?", "/mirror?");
        try (Client publisher = new Client(publisherUrl)) {
            publisher.run(
                    "CREATE DATABASE mirror",
                    "CREATE PUBLICATION mirror FOR TABLE counter, entry",
                    "SELECT pg_create_logical_replication_slot('mirror', 'pgoutput')");
        }
        try (Client client = new Client(url)) {
            client.run(
                    "CREATE TABLE counter (id bigint PRIMARY KEY, value bigint, fence bigint)",
                    "CREATE TABLE entry (id bigint PRIMARY KEY)",
                    """
                    CREATE SUBSCRIPTION mirror CONNECTION 'host=%s port=%s dbname=quorate user=quorate'
                    PUBLICATION mirror WITH (create_slot = false)
                    """
                            .formatted(list(urls, URI::getHost), list(urls, URI::getPort)));
            Await.until(
                    "the subscription has copied its tables",
                    () ->
                            client.column("TABLE pg_subscription_rel", "srsubstate")
                                    .equals(List.of("r", "r")));
        }
    }

    /// The JDBC URL of its database.
    String url() {
        return url;
    }

    /// Waits until all that is committed by now is applied, and checks that transactions were applied whole.
    void awaitCommitted() throws SQLException {
        try (Client publisher = new Client(publisherUrl);
                Client client = new Client(url)) {
            long committed = Long.parseLong(publisher.value(WRITES));
            Await.until(
                    "the subscription applies all commits",
                    () -> Long.parseLong(client.value(WRITES)) >= committed);
            assertThat(
                            client.value(
                                    "SELECT value - (SELECT count(*) FROM entry) FROM counter WHERE id < 0"))
                    .as("entries that the shared counter has counted, and the subscriber lacks")
                    .isEqualTo("0");
        }
    }

    private static String list(List<String> urls, Function<URI, Object> part) {
        return urls.stream()
                .map(each -> part.apply(URI.create(each.substring("jdbc:".length()))).toString())
                .collect(Collectors.joining(","));
    }
}
