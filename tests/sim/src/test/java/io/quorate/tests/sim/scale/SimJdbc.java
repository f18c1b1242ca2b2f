package io.quorate.tests.sim.scale;

import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// As much of JDBC as the workload uses, over a [SimClient]. Any other method throws.
final class SimJdbc {
    private SimJdbc() {}

    private interface Methods {
        @Nullable Object call(String name, Object[] arguments) throws SQLException;
    }

    static Connection connection(SimClient client) {
        return proxy(
                Connection.class,
                (name, arguments) -> {
                    switch (name) {
                        case "createStatement" -> {
                            return statement(client);
                        }
                        case "prepareStatement" -> {
                            return prepared(client, (String) arguments[0]);
                        }
                        case "setAutoCommit" -> client.setAutoCommit((Boolean) arguments[0]);
                        case "commit" -> client.endTransaction("COMMIT");
                        case "rollback" -> client.endTransaction("ROLLBACK");
                        case "close" -> client.close();
                        default -> throw new UnsupportedOperationException(name);
                    }
                    return null;
                });
    }

    private static Statement statement(SimClient client) {
        return proxy(
                Statement.class,
                (name, arguments) ->
                        switch (name) {
                            case "execute" ->
                                    !once(client, (String) arguments[0], List.of())
                                            .columns()
                                            .isEmpty();
                            case "close" -> null;
                            default -> throw new UnsupportedOperationException(name);
                        });
    }

    private static PreparedStatement prepared(SimClient client, String sql) {
        Map<Integer, Object> parameters = new TreeMap<>();
        List<List<Object>> batch = new ArrayList<>();
        return proxy(
                PreparedStatement.class,
                (name, arguments) ->
                        switch (name) {
                            case "setObject" ->
                                    parameters.put((Integer) arguments[0], arguments[1]);
                            case "addBatch" -> batch.add(List.copyOf(parameters.values()));
                            case "executeQuery" ->
                                    rows(once(client, sql, List.copyOf(parameters.values())));
                            case "executeUpdate" ->
                                    once(client, sql, List.copyOf(parameters.values())).count();
                            case "executeBatch" -> {
                                List<List<Object>> sent = List.copyOf(batch);
                                batch.clear();
                                yield client.execute(sql, sent).stream()
                                        .mapToInt(SimClient.Result::count)
                                        .toArray();
                            }
                            default -> throw new UnsupportedOperationException(name);
                        });
    }

    private static SimClient.Result once(SimClient client, String sql, List<Object> parameters)
            throws SQLException {
        return client.execute(sql, List.of(parameters)).getFirst();
    }

    private static ResultSet rows(SimClient.Result result) {
        int[] row = {-1};
        return proxy(
                ResultSet.class,
                (name, arguments) ->
                        switch (name) {
                            case "next" -> ++row[0] < result.rows().size();
                            case "getString" -> result.text(row[0], (Integer) arguments[0] - 1);
                            case "getInt" -> Integer.valueOf(present(result, row[0], arguments));
                            case "getBigDecimal" ->
                                    new BigDecimal(present(result, row[0], arguments));
                            case "getBoolean" -> present(result, row[0], arguments).equals("t");
                            case "getMetaData" -> metaData(result);
                            default -> throw new UnsupportedOperationException(name);
                        });
    }

    private static String present(SimClient.Result result, int row, Object[] arguments) {
        return Objects.requireNonNull(result.text(row, (Integer) arguments[0] - 1));
    }

    private static ResultSetMetaData metaData(SimClient.Result result) {
        return proxy(
                ResultSetMetaData.class,
                (name, _) -> {
                    if (!name.equals("getColumnCount")) {
                        throw new UnsupportedOperationException(name);
                    }
                    return result.columns().size();
                });
    }

    private static <T> T proxy(Class<T> type, Methods methods) {
        return type.cast(
                Proxy.newProxyInstance(
                        SimJdbc.class.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> methods.call(method.getName(), arguments)));
    }
}
