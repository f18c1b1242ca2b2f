package io.quorate.tests.lint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The linters of the languages other than Java. Each runs with its default rules.
enum ScriptLinter {
    SHELLCHECK(".*\\.sh", "(ba|da)?sh"),
    RUFF(".*\\.py", "python3?"),
    BIOME(".*\\.[cm]?js", ""),
    ACTIONLINT(".*/\\.github/workflows/[^/]*\\.ya?ml", "");

    private static final int FIRST_LINE_BYTES_MAX = 80;

    private final String paths;

    /// Matches the program in a script's first line, or is empty if only the path counts.
    private final String interpreters;

    ScriptLinter(String paths, String interpreters) {
        this.paths = paths;
        this.interpreters = interpreters;
    }

    /// Tells whether a file is in this linter's language. An executable file needs no extension.
    boolean reads(Path file) {
        return file.toString().matches(paths)
                || (!interpreters.isEmpty()
                        && Files.isExecutable(file)
                        && firstLine(file).matches("#!.*\\b" + interpreters + "\\b.*"));
    }

    /// Returns what the linter prints if it fails, and otherwise an empty text.
    ///
    /// @param root the folder that holds the files
    String findings(Path root, List<Path> files) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(options());
        command.addFirst(Prerequisite.valueOf(name()).require().toString());
        files.forEach(file -> command.add(root.relativize(file).toString()));
        Process process =
                new ProcessBuilder(command)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.waitFor();
        return status == 0 ? "" : output + "status " + status;
    }

    /// Returns the options, which also keep a user's own configuration out.
    private List<String> options() {
        return switch (this) {
            case SHELLCHECK ->
                    List.of(
                            "--norc",
                            "--external-sources",
                            "--source-path=SCRIPTDIR",
                            "--format=gcc");
            case RUFF -> List.of("check", "--isolated", "--no-cache", "--output-format=concise");
            case BIOME -> List.of("lint", "--error-on-warnings", "--colors=off");
            case ACTIONLINT ->
                    List.of(
                            "-no-color",
                            "-pyflakes=",
                            "-shellcheck=" + Prerequisite.SHELLCHECK.require());
        };
    }

    private static String firstLine(Path file) {
        try (InputStream input = Files.newInputStream(file)) {
            return new String(input.readNBytes(FIRST_LINE_BYTES_MAX), UTF_8).split("\n", 2)[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
