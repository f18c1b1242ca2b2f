package io.quorate.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.common.internal.LogText;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LayoutsTest {
    private static final List<String> PIECES =
            List.of(
                    "\n", "\r", "\t", "\"", "\\", "{}", " pid=", "\u2028", "\u0085", "\033[2K",
                    "\0", "é", "😀", "%n", "x");

    @Test
    void noTextLeavesItsLineOrItsField() throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        Random random = new Random(1);
        for (int run = 0; run < 100; run++) {
            String text =
                    String.join(
                            "", random.ints(8, 0, PIECES.size()).mapToObj(PIECES::get).toList());
            LoggingEvent event =
                    new LoggingEvent(
                            "",
                            new LoggerContext().getLogger("a.Name"),
                            Level.WARN,
                            "seen {} pid={} user={}",
                            new IllegalStateException(text),
                            new Object[] {text, 7, new LogText(text)});

            List<String> lines =
                    List.of(new TextLayout().doLayout(event).stripTrailing().split("\\R", -1));
            String[] head = lines.getFirst().split(" ", 2);
            assertThat(OffsetDateTime.parse(head[0]).toInstant().toEpochMilli())
                    .isEqualTo(event.getTimeStamp());
            assertThat(head[1]).startsWith("WARN  Name seen ").doesNotContainPattern("\\p{Cc}");
            assertThat(mapper.readTree(head[1].split("user=", 2)[1]).asText()).isEqualTo(text);
            assertThat(lines.subList(1, lines.size()))
                    .isNotEmpty()
                    .allMatch(line -> line.matches("\t\\P{Cc}*"));

            String line = new JsonLayout().doLayout(event);
            assertThat(line).matches("\\{.*}\n");
            JsonNode json = mapper.readTree(line);
            assertThat(json.get("fields"))
                    .isEqualTo(mapper.createObjectNode().put("pid", 7).put("user", text));
            assertThat(json.get("exception").asText())
                    .startsWith("java.lang.IllegalStateException");
        }
    }
}
