package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Recall@10, however the index came to be. The table has few partitions, so most searches are told to probe far fewer than by default.
@Scaled
final class VectorRecallTest {
    private static final int ROWS = 4_000;
    private static final int BATCH_ROWS = 500;

    private final VectorTable t = new VectorTable(new LoneNode(), 32);

    @AfterEach
    void close() {
        t.close();
    }

    @Test
    @LongTier
    void staysHighThroughGrowthReplacementAndARebuild() {
        t.run("CREATE INDEX i ON t USING hnsw (v vector_cosine_ops)");
        for (int rows = 0; rows < ROWS; rows += BATCH_ROWS) {
            t.insert(BATCH_ROWS);
            t.run("VACUUM t");
        }
        assertBalancedWithHighRecall();

        t.moveClusters();
        for (int rows = 0; rows < ROWS / 2; rows += BATCH_ROWS) {
            t.run("DELETE FROM t WHERE id <= " + (rows + BATCH_ROWS));
            t.insert(BATCH_ROWS);
            t.run("VACUUM t");
        }
        assertBalancedWithHighRecall();

        t.run("REINDEX INDEX i");
        assertBalancedWithHighRecall();
    }

    private void assertBalancedWithHighRecall() {
        t.run("ADMIN CHECK TABLE t");
        assertThat(t.stored(Section.QUEUE)).isEmpty();
        assertThat(t.stored(Section.POSTINGS)).hasSize(ROWS);
        assertThat(t.stored(Section.CENTROIDS).size()).isBetween(ROWS / 300, ROWS / 50);
        assertThat(t.recall("v <=> '%s'", 5)).isGreaterThan(0.95);
        t.run("SET hnsw.ef_search = 6");
        assertThat(t.recall("v <=> '%s'", 20)).isGreaterThan(0.9);
        t.run("RESET hnsw.ef_search");
    }

    /// The best rows are long vectors, whose centroids may point anywhere.
    @Test
    @LongTier
    void isHighForTheInnerProductOfVectorsWithUnequalLengths() {
        t.insert(ROWS);
        t.run("UPDATE t SET v = v * array_fill(1000 * power(id, -0.7), '{32}')::vector");
        t.run("CREATE INDEX ON t USING hnsw (v vector_ip_ops); SET hnsw.ef_search = 5");
        assertThat(t.recall("v <#> '%s'", 30)).isGreaterThan(0.95);
    }

    @Test
    void isHighForEveryDistance() {
        t.insert(Tier.size(300, 600));
        String bits = "(binary_quantize(v)::bit(32))";
        Map.of(
                        "v vector_l2_ops",
                        "v <-> '%s'",
                        "v vector_ip_ops",
                        "v <#> '%s'",
                        "v vector_l1_ops",
                        "'%s' <+> v",
                        "(v::halfvec(32)) halfvec_cosine_ops",
                        "v::halfvec(32) <=> '%s'",
                        bits + " bit_hamming_ops",
                        bits + " <~> binary_quantize('%s'::vector)",
                        bits + " bit_jaccard_ops",
                        bits + " <%%> binary_quantize('%s'::vector)")
                .entrySet()
                .stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(each -> {
                    t.run("CREATE INDEX ON t USING hnsw (" + each.getKey() + ")");
                    assertThat(t.recall(each.getValue(), Tier.size(3, 5)))
                            .as(each.getKey())
                            .isGreaterThan(0.95);
                });
    }
}
