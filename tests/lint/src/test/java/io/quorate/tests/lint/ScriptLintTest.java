package io.quorate.tests.lint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Lints the new and changed shell, Python, JavaScript and workflow files. The short form needs a
/// linter only if there is such a file in its language.
@Scaled
class ScriptLintTest {
    private static final String WORKFLOW =
            """
            on: push
            jobs:
              one:
                needs: absent
                runs-on: ubuntu-24.04
                steps:
                  - run: echo
            """;

    @TempDir private Path directory;

    private record Fault(String file, String text, String finding) {}

    @ParameterizedTest
    @EnumSource
    void aPlantedFaultIsFoundAndChangedFilesHaveNone(ScriptLinter linter) throws Exception {
        List<Path> files = new Sources(Sources.CHECKOUT).changed(linter);
        System.out.println(linter + " checks " + files);
        Fault fault = faultFor(linter);
        Path planted = plant(fault);
        assertThat(linter.reads(planted)).isTrue();
        if (Tier.isLong() || !files.isEmpty()) {
            assertThat(linter.findings(directory, List.of(planted))).contains(fault.finding());
        }
        if (!files.isEmpty()) {
            assertThat(linter.findings(Sources.CHECKOUT, files)).isEmpty();
        }
    }

    private static Fault faultFor(ScriptLinter linter) {
        return switch (linter) {
            case SHELLCHECK -> new Fault("a.sh", "#!/bin/sh\necho $1\n", "SC2086");
            case RUFF -> new Fault("a.py", "print(undefined)\n", "F821");
            case BIOME ->
                    new Fault(
                            "a.js", "export function f() { const a = 1; }\n", "noUnusedVariables");
            case ACTIONLINT -> new Fault(".github/workflows/a.yml", WORKFLOW, "[job-needs]");
        };
    }

    private Path plant(Fault fault) throws IOException {
        Path file = directory.resolve(fault.file());
        Files.createDirectories(file.getParent());
        return Files.writeString(file, fault.text());
    }
}
