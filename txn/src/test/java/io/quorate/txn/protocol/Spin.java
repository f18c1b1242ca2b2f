package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Runs the model checker Spin on a model among the resources of this package.
final class Spin {
    private Spin() {}

    /// Returns Spin's report on all states of a model, with the macro `FAULT_` of a fault defined.
    static String verify(String name, Path directory, String fault)
            throws IOException, InterruptedException {
        String spin = Prerequisite.SPIN.require().toString();
        String compiler = Prerequisite.CC.require().toString();
        try (InputStream model = Spin.class.getResourceAsStream(name)) {
            Files.copy(Objects.requireNonNull(model), directory.resolve(name));
        }
        run(directory, spin, "-P" + compiler + " -E -x c", "-DFAULT_" + fault, "-a", name);
        run(directory, compiler, "-w", "-DSAFETY", "-o", "pan", "pan.c");
        // -E: a process may wait for ever, as for a message that was lost.
        return run(directory, directory.resolve("pan").toString(), "-E", "-w22");
    }

    private static String run(Path directory, String... command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
