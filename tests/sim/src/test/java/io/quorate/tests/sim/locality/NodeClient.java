package io.quorate.tests.sim.locality;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// A session on one simulated node, which the test's thread drives.
final class NodeClient {
    private final SimWorld world;
    final Env env;
    final SqlConversation sql;

    NodeClient(SimWorld world, Engines engines, Cluster.Node node) {
        this.world = world;
        env = node.env();
        sql = world.call(env, () -> engines.converse(node));
    }

    void begin(boolean isInBlock) {
        if (isInBlock) {
            run("BEGIN");
        }
    }

    /// All values, joined by spaces.
    String run(String statement) {
        return world.call(env, () -> text(sql.execute(statement)));
    }

    QuorateException errorOf(String statement) {
        return world.call(
                env, () -> assertThrows(QuorateException.class, () -> sql.execute(statement)));
    }

    /// Gives the values, or the SQLSTATE of an error.
    Promise<String> start(String statement) {
        return start(() -> sql.execute(statement));
    }

    /// As [#start(String)], with the values of all statements of a pipeline.
    Promise<String> startPipeline(List<String> statements) {
        return start(() -> sql.pipeline(statements).stream().flatMap(List::stream).toList());
    }

    private Promise<String> start(Supplier<List<Object[]>> rows) {
        Promise<String> result = new Promise<>();
        env.tasks()
                .start(
                        "client",
                        () -> {
                            try {
                                result.complete(text(rows.get()));
                            } catch (QuorateException error) {
                                result.complete(error.sqlState());
                            }
                        });
        return result;
    }

    long roundTrips() {
        return world.call(env, sql::roundTrips);
    }

    private static String text(List<Object[]> rows) {
        return rows.stream()
                .flatMap(Arrays::stream)
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }
}
