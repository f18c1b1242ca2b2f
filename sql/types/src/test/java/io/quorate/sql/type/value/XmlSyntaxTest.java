package io.quorate.sql.type.value;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class XmlSyntaxTest {
    @Test
    void namesFollowTheFifthEdition() {
        for (String legal : List.of("<ስም>ስ</ስም>", "<𠮷 €='1' ș='2'/>", "<a‿b/>")) {
            assertThatCode(() -> XmlSyntax.check(legal)).as(legal).doesNotThrowAnyException();
        }
        for (String illegal :
                List.of("<ስ></ም>", "<‿/>", "<a×/>", "<a €='1' €='2'/>", "<ș>&#1;</ș>")) {
            assertThatCode(() -> XmlSyntax.check(illegal))
                    .as(illegal)
                    .hasMessageContaining("invalid XML");
        }
    }

    /// The file is malformed, so reading it would fail the check.
    @Test
    void externalEntitiesAreNotRead(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("entity"), "<<");
        for (String document :
                List.of(
                        "<!DOCTYPE a SYSTEM '%s'><a/>",
                        "<!DOCTYPE a [<!ENTITY e SYSTEM '%s'>]><a>&e;</a>",
                        "<!DOCTYPE a [<!ENTITY %% e SYSTEM '%s'> %%e;]><a/>")) {
            assertThatCode(() -> XmlSyntax.check(document.formatted(file.toUri())))
                    .as("%s", document)
                    .doesNotThrowAnyException();
        }
    }
}
