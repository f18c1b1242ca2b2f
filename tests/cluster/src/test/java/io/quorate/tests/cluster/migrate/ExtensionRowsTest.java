package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A move does not copy the configuration tables of an extension, so it stops unless they are left out by name.
final class ExtensionRowsTest {
    private static final String REGISTER =
            """
            ADMIN REGISTER EXTENSION units ('units.control' = 'default_version = 1', 'units--1.sql' = $$
                CREATE TABLE unit (id serial PRIMARY KEY);
                SELECT pg_extension_config_dump('unit', ''), pg_extension_config_dump('unit_id_seq', '')$$)
            """;
    private static final String INSTALL = "CREATE EXTENSION units; INSERT INTO unit DEFAULT VALUES";
    private static final String EXCLUDE = "--exclude-table=public.unit";
    private static final String ADVICE = "--exclude-table public.unit";

    private List<String> sides = List.of();

    @Test
    void noStepLeavesTheRowsBehindUnasked(@TempDir Path old, @TempDir Path data)
            throws IOException, SQLException {
        try (LocalNode source = new LocalNode(old);
                LocalNode target = new LocalNode(data)) {
            Sql.execute(source.url("quorate"), REGISTER);
            Sql.execute(target.url("quorate"), REGISTER);
            Sql.execute(source.url("quorate"), "CREATE DATABASE shop");
            String from = source.url("shop");
            Sql.execute(from, "CREATE TABLE item (id int PRIMARY KEY); " + INSTALL);
            sides =
                    List.of(
                            "--source=" + from,
                            "--url=" + target.url("quorate"),
                            "--pg-bin=" + Prerequisite.postgres(15).require(),
                            "--skip-refused",
                            "--accept-wider-access");

            assertThat(move(1, "migrate", "start")).contains(ADVICE);
            assertThat(move(1, "standby", "create")).contains(ADVICE);
            move(0, "migrate", "start", EXCLUDE);
            assertThat(move(1, "migrate", "finish")).contains(ADVICE);
            move(0, "migrate", "finish", EXCLUDE);
            assertThat(Sql.longs(target.url("shop"), "SELECT count(*) FROM unit"))
                    .containsExactly(0L);
        }
    }

    private String move(int status, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(sides);
        StringWriter output = new StringWriter();
        PrintWriter lines = new PrintWriter(output, true);
        assertThat(QuorateCommand.run(lines, lines, arguments.toArray(String[]::new)))
                .as("%s: %s", arguments, output)
                .isEqualTo(status);
        return output.toString();
    }
}
