package io.quorate.tests.lint;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// google-java-format, AOSP style. `-Dtidy.fix=true` rewrites what differs. The short form checks
/// [changed][Sources#changed()] files.
@Scaled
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
        Sources sources = new Sources(Sources.CHECKOUT);
        List<Path> wrong = new ArrayList<>();
        for (Path file : Tier.isLong() ? sources.all() : sources.changed()) {
            String formatted = formatted(file);
            if (formatted.equals(Files.readString(file))) {
                continue;
            }
            if (FIX) {
                Files.writeString(file, formatted);
            } else {
                wrong.add(file);
            }
        }
        assertThat(wrong).as("run: tests/run FormatTest -Dtidy.fix=true").isEmpty();
    }

    private String formatted(Path file) throws IOException {
        try {
            return formatter.formatSource(
                    ImportOrderer.reorderImports(
                            RemoveUnusedImports.removeUnusedImports(Files.readString(file)),
                            JavaFormatterOptions.Style.GOOGLE));
        } catch (FormatterException error) {
            throw new AssertionError(file + " does not parse", error);
        }
    }
}
