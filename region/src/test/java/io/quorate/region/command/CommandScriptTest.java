package io.quorate.region.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.mvcc.HeldLocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// The rules of the protocol as text: each script in `mvcc/` runs commands on an empty region. A
/// block is commands, a line `----`, and what they print. `-Dregenerate=true` writes what they print
/// now; read the difference before committing it. All of them hold for locks in the engine as well as for
/// locks that only the leader has.
class CommandScriptTest {
    private static final Path SCRIPTS = Path.of("src", "test", "resources", "mvcc");
    private static final String RULER = "----";

    @TestFactory
    Stream<DynamicTest> everyScriptPrintsWhatItSays() throws IOException {
        List<Path> scripts;
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            scripts = files.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
        }
        assertThat(scripts).hasSizeGreaterThanOrEqualTo(15);
        return scripts.stream()
                .flatMap(script ->
                        Stream.of(
                                DynamicTest.dynamicTest(name(script), () -> check(script, shut())),
                                DynamicTest.dynamicTest(
                                        name(script) + ", locks in memory",
                                        () -> check(script, new HeldLocks(() -> 0, false)))));
    }

    /// Takes no locks: the engine has all.
    private static HeldLocks shut() {
        HeldLocks held = new HeldLocks(() -> 0, false);
        held.shutFor(1);
        return held;
    }

    private static void check(Path script, HeldLocks held) throws IOException {
        String expected = Files.readString(script);
        String actual = replay(expected, held);
        if (Boolean.getBoolean("regenerate")) {
            Files.writeString(script, actual);
        } else {
            assertThat(actual).isEqualTo(expected);
        }
    }

    /// The script with what its commands print now.
    private static String replay(String script, HeldLocks held) {
        ScriptWorld world = new ScriptWorld(held);
        StringBuilder out = new StringBuilder();
        List<String> printed = new ArrayList<>();
        boolean inOutput = false;
        for (String line : script.lines().toList()) {
            if (inOutput) {
                if (line.isBlank()) {
                    inOutput = false;
                    out.append('\n');
                }
                continue;
            }
            out.append(line).append('\n');
            if (line.equals(RULER)) {
                printed.forEach(text -> out.append(text).append('\n'));
                printed.clear();
                inOutput = true;
            } else if (!line.isBlank() && !line.startsWith("#")) {
                printed.addAll(world.run(line));
            }
        }
        assertThat(printed).as("every command stands before a ruler").isEmpty();
        return out.toString();
    }

    private static String name(Path script) {
        return String.valueOf(script.getFileName()).replace(".txt", "");
    }
}
