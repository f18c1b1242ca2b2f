package io.quorate.tests.sim.scale;

import io.quorate.common.check.Check;
import io.quorate.tests.sim.SqlConversation.Bound;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A workload of the resource folder `hot-rows`, which `bench/run hot-rows` reads too.
/// A blank line ends each section of its file. `schema` has the variables `:hot_rows` and
/// `:accounts`, and `books` has `:commits`. `transaction` has the key of the `:hot` row, one `:part`
/// of its ten, an `:account` and an `:amount`. Each query of `books` stands on one line.
///
/// @param schema creates and fills the tables
/// @param split gives each table that the transaction writes a region of its own
/// @param books queries that return true if the data agrees with the number of commits
record HotWorkload(
        List<String> schema, List<String> split, List<String> transaction, List<String> books) {
    private static final Pattern VARIABLE = Pattern.compile(":(\\w+)");

    static HotWorkload named(String name) {
        try (InputStream file =
                HotWorkload.class.getResourceAsStream("/hot-rows/" + name + ".sql")) {
            String text =
                    new String(
                            Check.present(file, "a workload has a file").readAllBytes(),
                            StandardCharsets.UTF_8);
            return new HotWorkload(
                    section(text, "schema"),
                    section(text, "split"),
                    section(text, "transaction"),
                    section(text, "books"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Turns the variables of a statement into parameters.
    static Bound bind(String statement, Map<String, Integer> variables) {
        List<Integer> values = new ArrayList<>();
        String sql =
                VARIABLE.matcher(statement)
                        .replaceAll(variable -> {
                            values.add(
                                    Check.present(
                                            variables.get(variable.group(1)),
                                            "a variable has a value"));
                            return "\\$" + values.size();
                        });
        return new Bound(sql, values);
    }

    /// Returns the statements under a heading. An indented line continues its statement.
    private static List<String> section(String text, String heading) {
        String body = text.split("\n-- " + heading + "\n", -1)[1].split("\n\n", -1)[0];
        return List.of(body.strip().split("\n(?=\\S)", -1));
    }
}
