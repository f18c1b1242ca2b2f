package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.encoding.RowTextReader;
import io.quorate.sql.type.encoding.TextPieces;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Printing and reading a value in pieces gives what [TypeText] gives for the whole.
class TextPiecesTest {
    private final Random random = new Random(1);

    @Test
    void piecesMakeTheWholeText() {
        for (int i = 0; i < 20; i++) {
            String text = drawn(List.of("a", "é", "😀", "\\"));
            assertPrinted(SqlType.TEXT, text);
            assertPrinted(SqlType.BYTEA, ByteSlice.utf8(text));
        }
        assertPrinted(SqlType.BYTEA, ByteSlice.EMPTY);
    }

    @Test
    void aTextMayBeCutAnywhere() {
        for (int i = 0; i < 20; i++) {
            assertRead(SqlType.TEXT, drawn(List.of("a", "é", "😀", "\\")));
            assertRead(SqlType.BYTEA, "\\x" + drawn(List.of("5c", "78", "fF", " ", "\n")));
            assertRead(SqlType.BYTEA, drawn(List.of("x", "é", "😀", "\\\\", "\\001", "1")));
        }
        assertRead(SqlType.BYTEA, "");
        assertRead(SqlType.BYTEA, "\\x");
    }

    private void assertPrinted(SqlType type, Object value) {
        ByteWriter text = new ByteWriter();
        TextPieces.print(type, value, SessionFormat.DEFAULT, text::putRaw);
        assertThat(text.toUtf8()).isEqualTo(TypeText.encode(type, value, SessionFormat.DEFAULT));
    }

    private void assertRead(SqlType type, String text) {
        RowTextReader reader = new RowTextReader(SessionFormat.DEFAULT);
        ByteSlice bytes = ByteSlice.utf8(text);
        for (int from = 0, to; from < bytes.length(); from = to) {
            to = Math.min(bytes.length(), from + random.nextInt(random.nextBoolean() ? 3 : 50_000));
            reader.add(type, bytes.slice(from, to));
        }
        assertThat(reader.finish(type))
                .isEqualTo(TypeText.decode(type, text, SessionFormat.DEFAULT));
    }

    private String drawn(List<String> parts) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(80_000); left > 0; left--) {
            text.append(parts.get(random.nextInt(parts.size())));
        }
        return text.toString();
    }
}
