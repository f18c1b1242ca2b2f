import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.postgresql.PGConnection;

/// Quorate or PostgreSQL on 127.0.0.1, with its clients.
final class Server implements AutoCloseable {
    private static final int COPY_ROWS = 5000;

    /// Executions of queries and DML, and how often they were planned.
    record Planning(long calls, long plans) {}

    private record SessionKey(String port, String schema, Client.Mode mode, int number) {}

    private final List<String> ports;
    private final Connection control;
    private final Map<Client.Mode, Client> clients = new EnumMap<>(Client.Mode.class);
    private final Map<SessionKey, Client> sessions = new HashMap<>();
    private String port;

    /// Takes the ports in the order of the nodes' ids.
    Server(List<String> ports) throws SQLException {
        this.ports = ports;
        port = ports.getFirst();
        control = connect(port, Client.Mode.LITERALS);
    }

    void load(Workload workload) throws SQLException, IOException {
        for (String statement : workload.setup()) {
            execute(statement);
        }
        var generator = new Generator(workload, -1);
        for (Workload.Table table : workload.tables().values()) {
            var lines = new StringBuilder();
            for (int row = 1; row <= table.rows(); row++) {
                lines.append(
                        generator.row(table, row).stream()
                                .map(Object::toString)
                                .collect(Collectors.joining("\t", "", "\n")));
                if (row % COPY_ROWS == 0 || row == table.rows()) {
                    control.unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyIn(
                                    "COPY " + table.name() + " FROM STDIN",
                                    new StringReader(lines.toString()));
                    lines.setLength(0);
                }
            }
            execute("VACUUM ANALYZE " + table.name());
        }
    }

    Client client(Client.Mode mode) throws SQLException {
        Client client = clients.get(mode);
        if (client == null) {
            client = new Client(connect(port, mode), mode);
            clients.put(mode, client);
        }
        return client;
    }

    /// Returns one of the numbered clients of a schema on a node. It stays connected.
    Client session(String port, String schema, Client.Mode mode, int number) throws SQLException {
        var key = new SessionKey(port, schema, mode, number);
        Client client = sessions.get(key);
        if (client == null) {
            Connection connection = connect(port, mode);
            connection.setSchema(schema);
            client = new Client(connection, mode);
            sessions.put(key, client);
        }
        return client;
    }

    /// Moves the clients to the node that leads most regions of the tables, and returns its port.
    String followLeader(Collection<String> tables) throws SQLException {
        String leading = portsByRegionsLed(tables).getLast();
        if (!leading.equals(port)) {
            closeClients();
            port = leading;
        }
        return port;
    }

    /// Returns the ports, first that of the node that leads the fewest regions of the tables.
    private List<String> portsByRegionsLed(Collection<String> tables) throws SQLException {
        if (ports.size() == 1) {
            return ports;
        }
        Map<String, Integer> leaders = new HashMap<>();
        for (String table : tables) {
            try (Statement statement = control.createStatement();
                    ResultSet regions =
                            statement.executeQuery("SHOW REGIONS FROM TABLE " + table)) {
                while (regions.next()) {
                    leaders.put(regions.getString("region"), regions.getInt("leader"));
                }
            }
        }
        return ports.reversed().stream()
                .sorted(
                        Comparator.comparingInt(each ->
                                Collections.frequency(leaders.values(), ports.indexOf(each) + 1)))
                .toList();
    }

    /// Tells whether each region is led in its preferred zone. Node 1 must be in `zone1`, and so on.
    boolean isLedInPreferredZones() throws SQLException {
        try (Statement statement = control.createStatement();
                ResultSet regions = statement.executeQuery("SHOW REGIONS")) {
            while (regions.next()) {
                if (!("zone" + regions.getInt("leader")).equals(regions.getString("leader_zone"))) {
                    return false;
                }
            }
            return true;
        }
    }

    void resetPlanning() throws SQLException {
        execute("SELECT pg_stat_statements_reset()");
    }

    Planning planning() throws SQLException {
        try (Statement statement = control.createStatement();
                ResultSet sums =
                        statement.executeQuery(
                                """
                                SELECT sum(calls), sum(plans) FROM pg_stat_statements
                                WHERE query ~* '^(select|insert|update|delete)' AND query !~ 'pg_stat_statements|pg_catalog'
                                """)) {
            sums.next();
            return new Planning(sums.getLong(1), sums.getLong(2));
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = control.createStatement()) {
            statement.execute(sql);
        }
    }

    private Connection connect(String port, Client.Mode mode) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + port
                        + "/quorate?user=quorate"
                        + (mode == Client.Mode.LITERALS ? "&preferQueryMode=simple" : ""));
    }

    private void closeClients() throws SQLException {
        for (Client client : clients.values()) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void close() throws SQLException {
        closeClients();
        for (Client session : sessions.values()) {
            session.close();
        }
        control.close();
    }
}
