import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;

/// Times operations through pgjdbc; `Client` in `__main__.py` describes the input and output. The argument is the variant.
record JdbcClient(Connection connection, String variant) {
    public static void main(String[] arguments) throws IOException, SQLException {
        String variant = arguments[0];
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] session = line.split(" ");
            String url =
                    "jdbc:postgresql://127.0.0.1:%s/quorate?user=quorate&preferQueryMode=%s"
                            .formatted(
                                    session[0], variant.equals("simple") ? "simple" : "extended");
            try (Connection connection = DriverManager.getConnection(url);
                    Statement setup = connection.createStatement()) {
                setup.execute("SET transaction_mode = " + session[1]);
                new JdbcClient(connection, variant).serve(input);
            }
        }
    }

    private void serve(BufferedReader input) throws IOException, SQLException {
        for (String line = input.readLine(); !line.isEmpty(); line = input.readLine()) {
            List<String[]> statements =
                    Arrays.stream(line.split(";")).map(text -> text.split("\t")).toList();
            long began = System.nanoTime();
            int rows = 0;
            int from = 0;
            for (int to = 1; to <= statements.size(); to++) {
                String sql = statements.get(from)[0];
                if (to == statements.size() || !statements.get(to)[0].equals(sql)) {
                    rows += run(sql, statements.subList(from, to));
                    from = to;
                }
            }
            System.out.println((System.nanoTime() - began) + " " + rows);
        }
    }

    private int run(String sql, List<String[]> batch) throws SQLException {
        if (sql.equals("BEGIN") || sql.equals("COMMIT")) {
            connection.setAutoCommit(sql.equals("COMMIT")); // Turning it on commits.
            return 0;
        }
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            if (batch.size() > 1) {
                for (String[] fields : batch) {
                    bind(statement, fields);
                    statement.addBatch();
                }
                return Arrays.stream(statement.executeBatch()).sum();
            }
            bind(statement, batch.getFirst());
            if (!sql.startsWith("SELECT") && !sql.contains("RETURNING")) {
                return statement.executeUpdate();
            }
            int rows = 0;
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    rows++;
                }
            }
            return rows;
        }
    }

    private void bind(PreparedStatement statement, String[] fields) throws SQLException {
        for (int index = 1; index < fields.length; index++) {
            String value = fields[index];
            if (!value.chars().allMatch(Character::isDigit)) {
                statement.setString(index, value);
            } else if (variant.equals("short")) {
                statement.setShort(index, Short.parseShort(value));
            } else if (variant.equals("long")) {
                statement.setLong(index, Long.parseLong(value));
            } else {
                statement.setInt(index, Integer.parseInt(value));
            }
        }
    }
}
