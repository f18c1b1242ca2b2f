package io.quorate.labs.timeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.common.check.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// Makes one web page of a recording, with its scripts, styles and data inside.
public final class HtmlReport {
    private HtmlReport() {}

    public static String of(Recording recording) {
        // Without a literal "<", no text can end the script element.
        String json = new ObjectMapper().valueToTree(recording).toString().replace("<", "\\u003c");
        return resource("lab.html")
                .replace("{{styles}}", resource("lanes.css") + resource("lab.css"))
                .replace("{{scripts}}", resource("lanes.js") + resource("lab.js"))
                .replace("{{recording}}", json);
    }

    private static String resource(String name) {
        try (InputStream in = HtmlReport.class.getResourceAsStream("/io/quorate/labs/" + name)) {
            return new String(
                    Check.present(in, "the page's files are in the jar").readAllBytes(),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
