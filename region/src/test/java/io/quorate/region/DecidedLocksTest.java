package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.testing.RegionCluster;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A region answers every read and command after a notice as it does after the ordinary second phase.
@Scaled
class DecidedLocksTest {
    private static final int STEPS = 500;
    private static final int KEYS = 6;
    private static final int BYTES_MAX = 1 << 20;
    private static final long TTL_MILLIS = 1_000_000;

    static LongStream seeds() {
        return Seeds.of(4, 300).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomRequestsGetTheSameAnswers(long seed) {
        List<String> expected = answers(seed, false, Run::randomSteps);
        List<String> actual = answers(seed, true, Run::randomSteps);

        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i)).as("answer %d", i).isEqualTo(expected.get(i));
        }
    }

    @Test
    void sharersAndAWriterWithOneCommitTimestampShareARecord() {
        assertThat(answers(0, true, Run::commitAtOneTimestamp))
                .isEqualTo(answers(0, false, Run::commitAtOneTimestamp));
    }

    /// The sharer's record tells readers that no change lies between it and the last one.
    @Test
    void noWriterCommitsBelowADecidedSharer() {
        assertThat(answers(0, true, Run::writeAfterALateSharer))
                .isEqualTo(answers(0, false, Run::writeAfterALateSharer));
    }

    private static List<String> answers(long seed, boolean hasNotices, Consumer<Run> steps) {
        try (RegionCluster cluster = new RegionCluster(seed)) {
            cluster.world().runFor(Duration.ofSeconds(3));
            RegionCluster.Node leader = cluster.node(cluster.awaitLeader(key(0)));
            Run run = new Run(leader, new Random(seed), hasNotices);
            cluster.world()
                    .run(
                            leader.env(),
                            () -> {
                                steps.accept(run);
                                run.export();
                            });
            cluster.awaitSameEverywhere();
            return run.answers;
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k" + number);
    }

    private record Prewritten(Timestamp start, List<ByteSlice> keys, Timestamp minCommit) {}

    private static final class Run {
        private final RegionCluster.Node leader;
        private final RegionHeader header;
        private final Random random;
        private final boolean hasNotices;
        private final List<String> answers = new ArrayList<>();
        private final List<Prewritten> open = new ArrayList<>();
        private final List<Prewritten> committed = new ArrayList<>();

        /// Far ahead of the oracle, so that the store's own reads move no commit timestamp.
        private long time = Timestamp.of(1_000_000, 0).value();

        Run(RegionCluster.Node leader, Random random, boolean hasNotices) {
            this.leader = leader;
            this.random = random;
            this.hasNotices = hasNotices;
            RegionDescriptor region = leader.store().locate(KeyRange.ALL).getFirst().region();
            header = new RegionHeader(region.id(), region.epoch());
        }

        void commitAtOneTimestamp() {
            List<Timestamp> starts = List.of(next(), next(), next());
            get(next());
            prewrite(starts.get(0), List.of(shared(0, starts.get(0))), false);
            prewrite(starts.get(1), List.of(shared(0, starts.get(1))), false);
            commit(open.getFirst(), new Timestamp(time + 1));
            commit(open.getFirst(), new Timestamp(time + 1));
            prewrite(starts.get(2), List.of(put(0, starts.get(2))), true);
            for (Timestamp start : starts) {
                assertThat(status(key(0), start))
                        .isEqualTo(
                                new RegionReply.Status(
                                        null, new TxnStatus.Committed(new Timestamp(time + 1))));
            }
            get(next());
        }

        void writeAfterALateSharer() {
            Timestamp sharer = next();
            Timestamp writer = next();
            prewrite(sharer, List.of(shared(0, sharer)), false);
            commit(open.getFirst(), new Timestamp(next().value() + 1));
            prewrite(writer, List.of(put(0, writer)), true);
        }

        void randomSteps() {
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> prewriteAny();
                    case 4, 5 -> commitSome();
                    case 6, 7 -> lockAndWrite();
                    case 8 -> readAll();
                    default ->
                            leader.env().tasks().sleepNanos(random.nextInt(8) / 7 * 400_000_000L);
                }
            }
            assertThat(committed).hasSizeGreaterThan(STEPS / 20);
        }

        private void prewriteAny() {
            Timestamp start = next();
            List<Mutation> mutations = new ArrayList<>();
            for (int key = random.nextInt(KEYS); key < KEYS; key += 1 + random.nextInt(KEYS)) {
                Timestamp floor = recent();
                mutations.add(
                        switch (random.nextInt(6)) {
                            case 0, 1 -> put(key, floor);
                            case 2 ->
                                    new Mutation(
                                            LockKind.DELETE,
                                            key(key),
                                            ByteSlice.EMPTY,
                                            false,
                                            false,
                                            floor);
                            case 3 ->
                                    new Mutation(
                                            LockKind.LOCK,
                                            key(key),
                                            ByteSlice.EMPTY,
                                            false,
                                            false,
                                            floor,
                                            anyMode());
                            default -> shared(key, floor);
                        });
            }
            prewrite(start, mutations, random.nextInt(4) == 0);
        }

        private Mutation put(int key, Timestamp floor) {
            ByteSlice value = ByteSlice.utf8(time + "v".repeat(random.nextInt(2) * 300));
            return new Mutation(
                    LockKind.PUT, key(key), value, random.nextInt(5) == 0, false, floor);
        }

        private static Mutation shared(int key, Timestamp floor) {
            return new Mutation(
                    LockKind.LOCK,
                    key(key),
                    ByteSlice.EMPTY,
                    false,
                    false,
                    floor,
                    RowLock.KEY_SHARE);
        }

        private void prewrite(Timestamp start, List<Mutation> mutations, boolean onePhase) {
            List<ByteSlice> keys = mutations.stream().map(Mutation::key).toList();
            RegionReply reply =
                    note(
                            new RegionRequest.Prewrite(
                                    header,
                                    mutations,
                                    keys.getFirst(),
                                    start,
                                    start,
                                    TTL_MILLIS,
                                    onePhase,
                                    Timestamp.MAX,
                                    CommitProtocol.ASYNC,
                                    keys.subList(1, keys.size()),
                                    0));
            if (!onePhase && reply instanceof RegionReply.Prewritten done && done.error() == null) {
                open.add(new Prewritten(start, keys, done.minCommit()));
            }
        }

        /// Those that do not commit at their minimum get the same timestamp.
        private void commitSome() {
            while (!open.isEmpty() && random.nextInt(5) > 0) {
                Prewritten txn = open.get(random.nextInt(open.size()));
                commit(txn, random.nextBoolean() ? txn.minCommit() : new Timestamp(time + 1));
            }
            next();
            readAll();
        }

        private void commit(Prewritten txn, Timestamp at) {
            open.remove(txn);
            committed.add(txn);
            if (hasNotices) {
                leader.store()
                        .receive(
                                new CommitNotice(
                                        txn.start(),
                                        at,
                                        List.of(
                                                new CommitNotice.Part(
                                                        header.region(), txn.keys()))));
            } else {
                assertThat(
                                ask(new RegionRequest.Commit(header, txn.keys(), txn.start(), at))
                                        .error())
                        .isNull();
            }
        }

        private void lockAndWrite() {
            int key = random.nextInt(KEYS);
            List<ByteSlice> keys = List.of(key(key));
            Timestamp start = next();
            note(
                    new RegionRequest.PessimisticLock(
                            header,
                            keys,
                            keys.getFirst(),
                            start,
                            recent(),
                            TTL_MILLIS,
                            0,
                            random.nextInt(5) == 0,
                            random.nextBoolean(),
                            true,
                            anyMode(),
                            null));
            if (random.nextBoolean()) {
                note(new RegionRequest.TxnHeartbeat(header, key(key), start, 2 * TTL_MILLIS));
                ByteSlice value = put(key, start).value();
                prewrite(
                        start,
                        List.of(new Mutation(LockKind.PUT, key(key), value, false, true, start)),
                        random.nextBoolean());
            }
            note(new RegionRequest.PessimisticRollback(header, keys, start, Timestamp.MAX, null));
        }

        private void readAll() {
            Timestamp read = recent();
            int limit = 1 + random.nextInt(KEYS);
            int border = 1 + random.nextInt(KEYS - 2);
            List<KeyRange> parts =
                    List.of(
                            new KeyRange(key(0), key(border)),
                            new KeyRange(key(border + 1), key(KEYS)));
            get(read);
            note(
                    new RegionRequest.Scan(
                            header,
                            KeyRange.ALL,
                            random.nextBoolean(),
                            limit,
                            BYTES_MAX,
                            read,
                            openStarts(),
                            anyKnown()));
            note(new RegionRequest.ScanEach(header, parts, limit, BYTES_MAX, read, openStarts()));
            note(
                    new RegionRequest.RunProgram(
                            header,
                            KeyRange.ALL,
                            1_000,
                            read,
                            openStarts(),
                            ByteSlice.utf8("r".repeat(KEYS + 1)),
                            anyKnown()));
            KeyError changed =
                    ask(new RegionRequest.Validate(
                                    header,
                                    parts.subList(0, 1),
                                    Timestamp.ZERO,
                                    recent(),
                                    read,
                                    openStarts()))
                            .error();
            answers.add("validation: " + (changed == null ? "passes" : changed.getClass()));
            if (!committed.isEmpty()) {
                Prewritten last = committed.getLast();
                status(last.keys().getFirst(), last.start());
                note(
                        new RegionRequest.CheckSecondaryLocks(
                                header, last.keys(), last.start(), read, true));
                note(new RegionRequest.Rollback(header, last.keys(), last.start(), true));
            }
        }

        private void get(Timestamp read) {
            List<ByteSlice> keys =
                    IntStream.range(0, KEYS).mapToObj(DecidedLocksTest::key).toList();
            note(new RegionRequest.Get(header, keys, BYTES_MAX, read, openStarts(), List.of()));
        }

        private RegionReply status(ByteSlice key, Timestamp start) {
            return note(
                    new RegionRequest.CheckTxnStatus(
                            header, key, start, Timestamp.ZERO, Timestamp.MAX, true, false));
        }

        void export() {
            note(
                    new RegionRequest.Export(
                            header,
                            new VersionQuery(
                                    KeyRange.ALL, Timestamp.ZERO, next(), false, BYTES_MAX),
                            openStarts()));
        }

        /// Leaves out what may differ: which sharer a record names first, and whether a full page knows that it is the last.
        private RegionReply note(RegionRequest request) {
            RegionReply.Answer answer = ask(request);
            Object shown = answer;
            if (answer.error() instanceof KeyError.WriteConflict(ByteSlice key, _, Timestamp at)) {
                shown = List.of(key, at);
            } else if (answer instanceof RegionReply.Rows page && page.error() == null) {
                shown = page.rows();
            }
            answers.add(request + " -> " + shown);
            return answer;
        }

        private RegionReply.Answer ask(RegionRequest request) {
            return (RegionReply.Answer) leader.store().handle(request);
        }

        private List<Timestamp> openStarts() {
            return open.stream().map(Prewritten::start).toList();
        }

        /// A reader that knows of any committed transaction gets another kind of scan.
        private List<CommittedTxn> anyKnown() {
            return random.nextInt(4) == 0
                    ? List.of(new CommittedTxn(new Timestamp(2), new Timestamp(3)))
                    : List.of();
        }

        private RowLock anyMode() {
            return RowLock.values()[random.nextInt(RowLock.values().length)];
        }

        private Timestamp next() {
            time += 2;
            return new Timestamp(time);
        }

        private Timestamp recent() {
            return new Timestamp(time - 2L * random.nextInt(2) * random.nextInt(8));
        }
    }
}
