package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.script.SessionScript;
import io.quorate.testing.DefaultTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// With `-Dquorate.record=a,b`, runs the session scripts `a.txt` and `b.txt` on PostgreSQL and writes its
/// answer under each statement that has no `----` yet. Existing answers stay. A script that begins with
/// `# PostgreSQL 18` or `# Database: POSTGRES_VERSION 18` runs on that version, and one that begins with `# pg_cron`
/// has that extension available. The files of an ADMIN REGISTER EXTENSION that succeeds are written for PostgreSQL.
@EnabledIfSystemProperty(named = "quorate.record", matches = ".+")
@DefaultTier
class ScriptRecordingTest {
    private static final String AS_18 = "# Database: POSTGRES_VERSION 18";
    private static final String REGISTER = "ADMIN REGISTER EXTENSION";

    @Test
    void recordsMissingAnswers() throws IOException, InterruptedException {
        for (String name : System.getProperty("quorate.record").split(",")) {
            Path script = SessionScript.fileOf(name);
            try (PostgresServer server = serverFor(script);
                    PostgresConnection postgres =
                            connect(server, Files.readAllLines(script).getFirst())) {
                List<String> blocks = new ArrayList<>();
                for (String block : SessionScript.read(script).blocks()) {
                    if (block.startsWith(REGISTER) && block.endsWith(REGISTER)) {
                        writeExtension(block.split("\n----", 2)[0], server.extensionFolder());
                    }
                    blocks.add(block.startsWith("#") ? block : answered(block, postgres));
                }
                Files.writeString(script, String.join("\n\n", blocks) + "\n");
            }
        }
    }

    private static void writeExtension(String sql, Path folder) throws IOException {
        for (Option file :
                ((ObjectStatement.RegisterExtension) Parser.parseStatement(sql)).files()) {
            Files.writeString(folder.resolve(file.name()), file.text());
        }
    }

    private static PostgresServer serverFor(Path script) throws IOException, InterruptedException {
        String text = Files.readString(script);
        if (text.startsWith("# pg_cron")) {
            return PostgresServer.startWithCron();
        }
        if (text.contains(REGISTER)) {
            return PostgresServer.startWithOwnExtensions();
        }
        boolean isNewer = text.startsWith("# PostgreSQL 18") || text.startsWith(AS_18);
        return PostgresServer.start(isNewer ? 18 : PostgresServer.REFERENCE);
    }

    private static PostgresConnection connect(PostgresServer server, String firstLine)
            throws IOException {
        if (!firstLine.startsWith("# Database:") || firstLine.equals(AS_18)) {
            return server.connect();
        }
        try (PostgresConnection first = server.connect()) {
            assertThat(
                            first.transcribe(
                                    firstLine.replace("# Database:", "CREATE DATABASE quorate")))
                    .containsExactly("CREATE DATABASE");
        }
        return server.connect("quorate");
    }

    private static String answered(String block, PostgresConnection postgres) {
        String[] parts = block.split("\n----", 2);
        List<String> answer = postgres.transcribe(parts[0]);
        return parts.length == 2 ? block : block + "\n----\n" + String.join("\n", answer);
    }
}
