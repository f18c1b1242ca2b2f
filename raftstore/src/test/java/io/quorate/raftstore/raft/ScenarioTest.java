package io.quorate.raftstore.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Our own scenarios, the readable specification of the core. `-Dregenerate=true` writes the files
/// anew; read the difference before keeping it.
class ScenarioTest {
    static final Path SCENARIOS = Path.of("src/test/resources/raft/scenarios");

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(SCENARIOS)) {
            return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void transcriptIsAsWritten(Path file) throws IOException {
        String text = Files.readString(file);
        Script script = new Script(text);
        String transcript = script.rewrite(script.run(ScenarioRunner.commandsFor(script)));
        if (Boolean.getBoolean("regenerate")) {
            Files.writeString(file, transcript);
        } else {
            assertThat(transcript).as(file.toString()).isEqualTo(text);
        }
    }

    @Test
    void comparisonFindsDifferentStates() {
        assertThat(differences("add-nodes 1 voters=(1) index=3", "INFO 1 became leader at term 7"))
                .containsExactly(
                        "line 1: role is FOLLOWER, expected leader",
                        "line 1: term is 0, expected 7");
        assertThat(differences("vote cfg=(1) votes=(y)", "VoteLost")).hasSize(1);
        assertThat(differences("vote cfg=(1) votes=(y)", "VoteWon")).isEmpty();
        assertThat(differences("simple\nv1", "voters=(2)")).hasSize(1);
        assertThat(differences("simple\nv1", "voters=(1)")).isEmpty();
    }

    @Test
    void comparisonIgnoresTheWordingOfRefusals() {
        assertThat(differences("leave-joint", "any error text")).isEmpty();
        assertThat(differences("simple\nv1", "any error text"))
                .containsExactly("line 1: refusal is false, expected true");
    }

    private static List<String> differences(String directive, String expected) {
        Script script = new Script(directive + "\n----\n" + expected + "\n");
        StateComparison comparison = new StateComparison(ScenarioRunner.commandsFor(script));
        script.run(comparison);
        return comparison.differences();
    }
}
