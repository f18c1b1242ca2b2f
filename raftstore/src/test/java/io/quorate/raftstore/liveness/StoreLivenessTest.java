package io.quorate.raftstore.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The one promise that all leases rest on: what a store counts on, the other one keeps, or knows after a
/// new start that it may have to.
@DefaultTier
@Scaled
class StoreLivenessTest {
    private static final long MILLI = 1_000_000L;
    private static final SupportTimes TIMES = SupportTimes.lasting(2_000 * MILLI);
    private static final int STEPS = 4_000;

    private final TreeMap<Long, Store> stores = new TreeMap<>();
    private final List<Letter> letters = new ArrayList<>();
    private long now;

    private record Letter(long arrival, long from, long to, SupportMessage message) {}

    /// One store: a clock of its own, and one life after the other.
    private final class Store {
        final long id;
        final Random random;
        final double rate;
        long lives;
        StoreLiveness liveness;

        Store(long id, Random random) {
            this.id = id;
            this.random = random;
            this.rate = 0.9 + 0.2 * random.nextDouble();
            this.liveness = live(1);
        }

        StoreLiveness live(long life) {
            lives = life;
            return new StoreLiveness(
                    TIMES,
                    life,
                    life == 1,
                    clock(),
                    random::nextLong,
                    new StoreLiveness.Listener() {
                        @Override
                        public void send(long store, SupportMessage message) {
                            post(id, store, message, random);
                        }

                        @Override
                        public void changed() {}
                    });
        }

        long clock() {
            return (long) (now * rate) + id * 1_000_000_007L;
        }

        void ask() {
            liveness.expire(clock());
            liveness.ask(clock());
        }
    }

    private Store store(long id) {
        return Check.present(stores.get(id), "letters go to stores");
    }

    private void post(long from, long to, SupportMessage message, Random random) {
        for (int copies = random.nextInt(4); copies > 0; copies--) {
            long delay = random.nextInt(10) == 0 ? 5_000 * MILLI : 200 * MILLI;
            letters.add(new Letter(now + (long) (random.nextDouble() * delay), from, to, message));
        }
    }

    private void deliver() {
        List<Letter> due = letters.stream().filter(letter -> letter.arrival <= now).toList();
        letters.removeAll(due);
        for (Letter letter : due) {
            Store store = store(letter.to);
            store.liveness.receive(letter.from, letter.message, store.clock());
        }
    }

    @Test
    void whatAStoreCountsOnTheOtherKeeps() {
        int counted = 0;
        int bound = 0;
        Seeds seeds = Seeds.of(8, 400);
        for (long seed : seeds) {
            Random random = new Random(seed);
            stores.clear();
            letters.clear();
            now = 0;
            for (long id = 1; id <= 3; id++) {
                stores.put(id, new Store(id, random));
                stores.values().forEach(store -> stores.keySet().forEach(store.liveness::given));
            }
            for (int step = 0; step < STEPS; step++) {
                now += random.nextInt(100) * MILLI;
                deliver();
                Store one = store(1L + random.nextInt(3));
                if (random.nextInt(100) == 0) {
                    one.liveness = one.live(one.lives + 1);
                    stores.keySet().forEach(one.liveness::given);
                } else if (random.nextInt(3) > 0) {
                    one.ask();
                } else {
                    one.liveness.expire(one.clock());
                }
                for (Store asker : stores.values()) {
                    for (Store giver : stores.values()) {
                        long epoch = asker.liveness.received(giver.id);
                        if (asker != giver
                                && asker.liveness.holds(giver.id, epoch, asker.clock())) {
                            counted++;
                            boolean kept = giver.liveness.given(asker.id) == epoch;
                            bound += kept ? 0 : 1;
                            if (!kept) {
                                assertThat(giver.liveness.mayBeBound(asker.id))
                                        .as(
                                                "seed %d, step %d: %d for %d",
                                                seed, step, giver.id, asker.id)
                                        .isTrue();
                            }
                        }
                    }
                }
            }
        }
        assertThat(counted)
                .as("support is there most of the time")
                .isGreaterThan(seeds.drawn() * STEPS);
        assertThat(bound).as("restarts in the middle of it").isGreaterThan(5 * seeds.drawn() / 2);
    }

    @Test
    void aStoreThatLostItsDiskLearnsWhichLifeItIs() {
        Random random = new Random(1);
        Store one = new Store(1, random);
        Store other = new Store(2, random);
        stores.put(1L, one);
        stores.put(2L, other);
        one.liveness = one.live(50);
        one.liveness.given(2);
        other.liveness.given(1);
        untilSupported(one, other);
        one.liveness = one.live(1);
        one.liveness.given(2);
        untilSupported(one, other);
    }

    private void untilSupported(Store one, Store other) {
        for (int round = 0; round < 1_000; round++) {
            now += 100 * MILLI;
            one.ask();
            other.ask();
            deliver();
            if (one.liveness.received(2) != 0 && other.liveness.received(1) != 0) {
                return;
            }
        }
        throw new AssertionError("they never support each other");
    }
}
