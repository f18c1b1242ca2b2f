package io.quorate.testing;

import io.quorate.testing.runner.Event;
import java.time.Duration;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The seeds of one run of a randomized test. They are fixed unless a system property changes them.
///
/// `quorate.seed` selects one seed, `quorate.first` the first, and `quorate.seeds` their number. The long tier also sets
/// `quorate.turn`: after that many seconds, a test that has had the seeds of its short form gets no more.
public final class Seeds implements Iterable<Integer> {

    /// The frames that are searched for a static initializer.
    private static final int CALLERS = 6;

    private final Properties properties;
    private final Consumer<Event> runner;
    private final long first;
    private final long countMin;
    private final long countMax;
    private final Duration turn;
    private final long startNanos = System.nanoTime();
    private int drawn;

    Seeds(
            Properties properties,
            Consumer<Event> runner,
            int defaultFirst,
            int shortCount,
            int count) {
        this.runner = runner;
        this.properties = properties;
        boolean isSingle = properties.containsKey("quorate.seed");
        first = number("quorate.seed", number("quorate.first", defaultFirst));
        countMax = number("quorate.seeds", isSingle ? 1 : count);
        countMin = number("quorate.seeds", shortCount);
        turn = Duration.ofSeconds(number("quorate.turn", Long.MAX_VALUE));
    }

    /// Consecutive seeds from 0.
    public static Seeds of(int shortCount, int longCount) {
        return from(0, shortCount, longCount);
    }

    public static Seeds from(int first, int shortCount, int longCount) {
        if (StackWalker.getInstance()
                .walk(frames ->
                        frames.limit(CALLERS)
                                .anyMatch(frame -> frame.getMethodName().equals("<clinit>")))) {
            throw new IllegalStateException(
                    "a static field cannot hold seeds, because its class runs again with other seeds in the same JVM");
        }
        return new Seeds(
                System.getProperties(),
                Seeds::tellRunner,
                first,
                shortCount,
                Tier.size(shortCount, longCount));
    }

    /// The seed of a test that uses only one.
    public static long single(int byDefault) {
        return from(byDefault, 1, 1).draw().orElseThrow();
    }

    /// Takes the next seed, if there is one. Several threads may share the seeds.
    public synchronized OptionalLong draw() {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (drawn >= countMax || (drawn >= countMin && elapsed.compareTo(turn) >= 0)) {
            return OptionalLong.empty();
        }
        long seed = first + drawn++;
        // A test may check what all seeds of its short form have covered together.
        runner.accept(Event.of(Event.Kind.DRAWN, "" + Math.max(drawn, countMin)));
        return OptionalLong.of(seed);
    }

    /// Names the seed that repeats a failure by itself. Otherwise a repeat runs all seeds drawn so far.
    public void blame(long seed) {
        runner.accept(Event.of(Event.Kind.BLAMED, "" + seed));
    }

    /// The number of seeds taken so far.
    public synchronized int drawn() {
        return drawn;
    }

    public LongStream longs() {
        return Stream.generate(this::draw)
                .takeWhile(OptionalLong::isPresent)
                .mapToLong(OptionalLong::orElseThrow);
    }

    public IntStream ints() {
        return longs().mapToInt(Math::toIntExact);
    }

    @Override
    public Iterator<Integer> iterator() {
        return ints().iterator();
    }

    private static void tellRunner(Event event) {
        if (Boolean.getBoolean(Event.LISTENING)) {
            System.out.print(event.line() + "\n");
        }
    }

    private long number(String name, long byDefault) {
        String text = properties.getProperty(name);
        return text == null ? byDefault : Long.parseLong(text);
    }
}
