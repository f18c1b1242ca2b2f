package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Writes PostgreSQL's answers into the scripts of the files named by `-Dquorate.record=NAME,NAME`.
@EnabledIfSystemProperty(named = "quorate.record", matches = ".+")
class InterleavingRecordingTest {
    @Test
    void recordsAnswers() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start()) {
            for (String name : System.getProperty("quorate.record").split(",", -1)) {
                Path file = Interleaving.FOLDER.resolve(name + ".txt");
                List<Interleaving> scripts = Interleaving.read(file);
                assertThat(scripts).isNotEmpty();
                StringBuilder text =
                        new StringBuilder(String.join("\n", scripts.getFirst().setup()) + "\n");
                scripts.forEach(
                        script -> text.append(script.run(new PostgresDatabase(server)).text()));
                Files.writeString(file, text);
            }
        }
    }
}
