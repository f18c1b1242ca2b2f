package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// google-java-format, AOSP style. `-Dtidy.fix=true` rewrites what differs.
class FormatTest {
    private static final boolean FIX = Boolean.getBoolean("tidy.fix");

    private final Formatter formatter =
            new Formatter(
                    JavaFormatterOptions.builder()
                            .style(JavaFormatterOptions.Style.AOSP)
                            .formatJavadoc(false)
                            .build());

    @Test
    void everySourceIsFormatted() throws IOException {
        List<Path> wrong =
                Code.sources().parallelStream()
                        .filter(file -> !formatted(file).equals(Code.read(file)))
                        .toList();
        if (FIX) {
            for (Path file : wrong) {
                Files.writeString(file, formatted(file));
            }
        } else {
            assertThat(wrong).as("run: tests/run FormatTest -Dtidy.fix=true").isEmpty();
        }
    }

    private String formatted(Path file) {
        try {
            return formatter.formatSource(
                    ImportOrderer.reorderImports(
                            RemoveUnusedImports.removeUnusedImports(Code.read(file)),
                            JavaFormatterOptions.Style.GOOGLE));
        } catch (FormatterException error) {
            throw new AssertionError(file + " does not parse", error);
        }
    }
}
