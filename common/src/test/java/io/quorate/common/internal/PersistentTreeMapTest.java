package io.quorate.common.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.internal.PersistentTreeMap.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class PersistentTreeMapTest {
    private record Version(
            PersistentTreeMap<Integer, String> map, TreeMap<Integer, String> model) {}

    @Test
    void everyVersionAnswersAsATreeMap() {
        SplittableRandom random = new SplittableRandom(3);
        List<Version> versions =
                new ArrayList<>(List.of(new Version(PersistentTreeMap.empty(), new TreeMap<>())));
        for (int step = 0; step < 1_500; step++) {
            Version last = versions.getLast();
            int key = random.nextInt(120);
            TreeMap<Integer, String> model = new TreeMap<>(last.model());
            boolean removes = random.nextInt(step / 300 % 2 == 0 ? 4 : 2) == 0;
            String value = "v" + step;
            model.compute(key, (_, _) -> removes ? null : value);
            PersistentTreeMap<Integer, String> map =
                    removes ? last.map().without(key) : last.map().with(key, value);
            versions.add(new Version(map, model));

            assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(map.keysFrom(key, each -> each < key + 9))
                    .isEqualTo(List.copyOf(model.subMap(key, key + 9).keySet()));
            int probe = random.nextInt(120);
            assertThat(map.entryBefore(probe, true)).isEqualTo(model.floorEntry(probe));
            assertThat(map.entryBefore(probe, false)).isEqualTo(model.lowerEntry(probe));
            assertThat(map.entryBefore(null, false)).isEqualTo(model.lastEntry());
            assertThat(map.entriesFrom(probe, false))
                    .toIterable()
                    .containsExactlyElementsOf(model.tailMap(probe, false).entrySet());
            assertThat(
                            model.containsKey(probe)
                                    ? map.with(probe, model.get(probe))
                                    : map.without(probe))
                    .isSameAs(map);
            Version other =
                    versions.get(Math.max(0, step - random.nextInt(1 << random.nextInt(10))));
            assertThat(map.changesSince(other.map())).isEqualTo(changes(other.model(), model));
            assertThat(map.equals(other.map())).isEqualTo(model.equals(other.model()));
            TreeMap<Integer, String> both = new TreeMap<>(model);
            both.putAll(other.model());
            assertThat(both.equals(map.and(other.map()))).isTrue();
        }
    }

    private static List<Change<Integer, String>> changes(
            TreeMap<Integer, String> before, TreeMap<Integer, String> after) {
        TreeSet<Integer> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys.stream()
                .map(key -> new Change<>(key, before.get(key), after.get(key)))
                .filter(change ->
                        change.before() == null || !change.before().equals(change.after()))
                .toList();
    }

    private int comparisons;

    private record Counted(int number, PersistentTreeMapTest test) implements Comparable<Counted> {
        @Override
        public int compareTo(Counted other) {
            test.comparisons++;
            return Integer.compare(number, other.number);
        }
    }

    @Test
    void comparingVersionsVisitsOnlyThePathsThatChanged() {
        PersistentTreeMap<Counted, String> map = PersistentTreeMap.empty();
        for (int i = 0; i < 10_000; i++) {
            map = map.with(new Counted(2 * i, this), "old");
        }
        for (int i = 0; i < 20_000; i += 97) {
            Counted key = new Counted(i, this);
            PersistentTreeMap<Counted, String> next =
                    i % 2 == 0 ? map.without(key) : map.with(key, "new");
            comparisons = 0;
            assertThat(next.changesSince(map)).hasSize(1);
            assertThat(comparisons).isLessThan(60);
            map = next;
        }
    }
}
