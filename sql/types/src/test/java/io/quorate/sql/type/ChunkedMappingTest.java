package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.type.collation.CaseMapping;
import io.quorate.sql.type.collation.Normalization;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Mapping a long text in chunks gives what mapping it whole gives.
class ChunkedMappingTest {
    @Test
    void chunksDoNotShowInTheResult() {
        int[] points =
                "aE ßİΣΑΐé\u0301\u0323\u0344\u1100\u1161\u11a8가ｶﾞ\ufdfa𐐀𐐨".codePoints().toArray();
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            int[] chosen = random.ints(10_000, 0, points.length).map(i -> points[i]).toArray();
            String text = new String(chosen, 0, chosen.length);
            assertThat(CaseMapping.upper(text)).isEqualTo(text.toUpperCase(Locale.ROOT));
            assertThat(CaseMapping.lower(text)).isEqualTo(text.toLowerCase(Locale.ROOT));
            for (Normalizer.Form form : Normalizer.Form.values()) {
                String normal = Normalizer.normalize(text, form);
                assertThat(Normalization.normalize(text, form)).isEqualTo(normal);
                assertThat(Normalization.isNormalized(normal, form)).isTrue();
            }
        }
    }
}
