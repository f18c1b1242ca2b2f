package io.quorate.testing;

import static io.quorate.testing.Seeds.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void propertiesChooseTheSeeds() {
        assertThat(seeds(Map.of())).containsExactly(1, 2, 3, 4, 5, 6);
        assertThat(seeds(Map.of("quorate.seed", "70"))).containsExactly(70);
        assertThat(seeds(Map.of("quorate.first", "70", "quorate.seeds", "2")))
                .containsExactly(70, 71);
    }

    @Test
    void theEndOfATurnLeavesTheShortFormOrTheRequestedNumber() {
        assertThat(seeds(Map.of("quorate.turn", "0"))).containsExactly(1, 2);
        assertThat(seeds(Map.of("quorate.turn", "0", "quorate.seeds", "3")))
                .containsExactly(1, 2, 3);
    }

    @Test
    void aRepeatHasTheSeedsDrawnAndAtLeastTheShortForm() {
        List<String> counts = new ArrayList<>();
        Seeds seeds = new Seeds(new Properties(), event -> counts.addAll(event.fields()), 1, 2, 3);
        for (int seed : seeds) {
            assertThat(counts).hasSize(seed);
        }
        assertThat(counts).containsExactly("2", "2", "3");
        assertThat(seeds.drawn()).isEqualTo(3);
    }

    @Test
    void aStaticFieldGetsNoSeed() {
        class Holder {
            static final long SEED = single(1);
        }
        assertThatThrownBy(() -> assertThat(Holder.SEED).isOne())
                .hasRootCauseInstanceOf(IllegalStateException.class);
    }

    private static List<Integer> seeds(Map<String, String> given) {
        Properties properties = new Properties();
        properties.putAll(given);
        return new Seeds(properties, _ -> {}, 1, 2, 6).ints().boxed().toList();
    }
}
