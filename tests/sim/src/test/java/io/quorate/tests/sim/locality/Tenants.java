package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.SqlConversation.Bound;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A shop with six tenants on six simulated nodes, and a client on each node. Node `n` leads the slice of tenant `n`, and
/// node 1 the tables outside the group.
final class Tenants implements AutoCloseable {
    static final int COUNT = 6;

    private static final long ONE_WAY_NANOS = 100_000;

    private static final String SCHEMA =
            """
            CREATE TABLE countries (code int PRIMARY KEY, name text)
            CREATE TABLE tenants (tenant int PRIMARY KEY)
            CREATE TABLE customers (tenant int REFERENCES tenants, id int, email text, country int, balance int, \
            PRIMARY KEY (tenant, id), UNIQUE (tenant, email))
            CREATE TABLE products (tenant int REFERENCES tenants, id int, category int, stock int, PRIMARY KEY (tenant, id))
            CREATE INDEX ON products (tenant, category)
            CREATE TABLE orders (tenant int, id serial, customer int, total int, PRIMARY KEY (tenant, id), \
            FOREIGN KEY (tenant, customer) REFERENCES customers)
            CREATE INDEX ON orders (tenant, customer)
            CREATE TABLE lines (tenant int, order_id int, line int, product int, PRIMARY KEY (tenant, order_id, line), \
            FOREIGN KEY (tenant, order_id) REFERENCES orders ON DELETE CASCADE, FOREIGN KEY (tenant, product) REFERENCES products)
            INSERT INTO countries SELECT i, 'country ' || i FROM generate_series(0, 4) i
            INSERT INTO tenants SELECT generate_series(1, 6)
            INSERT INTO customers SELECT tenant, i, 'c' || i, i % 5, 0 FROM tenants, generate_series(1, 20) i
            INSERT INTO products SELECT tenant, i, i % 10, 1000 FROM tenants, generate_series(1, 60) i
            INSERT INTO orders SELECT tenant, -i, 1 + i % 20, 0 FROM tenants, generate_series(1, 40) i
            INSERT INTO lines SELECT tenant, id, i, i - id FROM orders, generate_series(1, 3) i
            CREATE FUNCTION transfer(payer int, shop int, payee int, entry int) RETURNS void LANGUAGE plpgsql AS 'BEGIN \
            UPDATE customers SET balance = balance - 1 WHERE tenant = shop AND id = payer; \
            UPDATE customers SET balance = balance + 1 WHERE tenant = shop AND id = payee; \
            INSERT INTO orders VALUES (shop, entry, payer, 1); END'
            ANALYZE
            ALTER TABLE tenants SPLIT AT (2), (3), (4), (5), (6)
            ALTER TABLE tenants SCATTER
            ALTER TABLE countries TRANSFER LEADER TO 1
            """;

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);
    private final List<SqlConversation> clients = new ArrayList<>();

    Tenants() {
        world.network().quality(new LinkQuality(ONE_WAY_NANOS, ONE_WAY_NANOS, 0, 0, 0, 0));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Administrator administrator = new Administrator(world, cluster);
        for (int node = Cluster.NODES.size() + 1; node <= COUNT; node++) {
            NodeId spare = new NodeId(node);
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        for (Cluster.Node node : cluster.running()) {
            world.machine(node.id()).diskSpeed(new DiskSpeed(0, 0, 0));
            clients.add(world.call(node.env(), () -> engines.converse(node)));
        }
        SCHEMA.lines().forEach(statement -> ask(1, statement));
        assertThat(clients.getFirst().takeNotices()).isEmpty();
        // For three seconds after a hand-over was asked for, row locks take a Raft round.
        world.runFor(Duration.ofSeconds(4));
    }

    /// The rows of a statement, with their columns joined by `|`.
    List<String> ask(int gateway, String statement) {
        return world
                .call(envOf(gateway), () -> clients.get(gateway - 1).execute(statement))
                .stream()
                .map(row ->
                        Arrays.stream(row).map(String::valueOf).collect(Collectors.joining("|")))
                .toList();
    }

    /// The round trips that a client waits for.
    ///
    /// @param requests each the statements up to a Sync
    /// @param arePrepared whether the values go as parameters, or else as literals in the text
    long measure(int gateway, List<List<Bound>> requests, boolean arePrepared) {
        // Earlier commits finish in the background.
        world.runFor(Duration.ofMillis(12));
        SqlConversation client = clients.get(gateway - 1);
        return world.call(
                envOf(gateway),
                () -> {
                    long before = client.roundTrips();
                    for (List<Bound> request : requests) {
                        if (arePrepared) {
                            client.pipelinePrepared(request);
                        } else {
                            client.pipeline(request.stream().map(Bound::withLiterals).toList());
                        }
                    }
                    return client.roundTrips() - before;
                });
    }

    long counter(int gateway, String metric) {
        return envOf(gateway).metrics().counter(metric).sum();
    }

    private Env envOf(int node) {
        return cluster.node(new NodeId(node)).env();
    }

    @Override
    public void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }
}
