package io.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A built Maven module with tests, and the JVM that they need.
///
/// @param name its folder, relative to the checkout
record TestModule(
        String name, Path folder, List<String> jvmOptions, String nodeOptions, String classPath) {
    /// The profile `test-runner` writes this file as a module's last step: the options of the JVM, those of node processes,
    /// and the class path, each on a line.
    static final String DESCRIPTION = "target/test-jvm.txt";

    static TestModule read(Path checkout, String name) throws IOException {
        Path folder = checkout.resolve(name);
        List<String> lines = Files.readAllLines(folder.resolve(DESCRIPTION));
        return new TestModule(
                name,
                folder,
                List.of(lines.get(0).strip().split(" +")),
                lines.get(1),
                lines.get(2));
    }
}
