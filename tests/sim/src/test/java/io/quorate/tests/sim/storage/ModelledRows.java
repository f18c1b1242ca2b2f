package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A range of keys with one writer, which knows its rows after each commit and compares reads and exports with them. Its
/// methods block a task outside the nodes.
final class ModelledRows {
    private static final int HOT_KEYS = 40;
    private static final int PAGE_KEYS = 70;
    private static final List<Integer> ROW_BYTES =
            List.of(10, 10, 10, 255, 256, 300, 300, 1_000, 8 << 10, 10_000);
    private static final long POLL_NANOS = 100_000_000L;

    private final SimWorld world;
    private final Cluster cluster;
    private final String prefix;
    private final KeyRange range;
    private final SimRandom random;
    private final Consumer<String> events;
    private final SortedMap<ByteSlice, ByteSlice> rows = new TreeMap<>();
    private final List<State> states = new ArrayList<>();

    /// The rows just before and at each commit whose timestamp is certain.
    private final List<State> aroundCommits = new ArrayList<>();

    private int nextKey = HOT_KEYS;

    /// The rows that a read at a timestamp must see.
    record State(Timestamp at, SortedMap<ByteSlice, ByteSlice> rows) {}

    /// @param events told the name of each check that has passed
    ModelledRows(SimWorld world, Cluster cluster, String prefix, Consumer<String> events) {
        this.world = world;
        this.cluster = cluster;
        this.prefix = prefix;
        this.events = events;
        range = KeyRange.prefix(ByteSlice.utf8(prefix));
        random = world.random(prefix);
    }

    ByteSlice anyKey() {
        return key(random.nextInt(random.chance(0.7) ? HOT_KEYS : nextKey));
    }

    KeyRange range() {
        return range;
    }

    /// Returns every key that has had a row, and some others.
    List<ByteSlice> keys() {
        return IntStream.range(0, nextKey).mapToObj(this::key).toList();
    }

    /// Returns all known states, oldest first.
    List<State> history() {
        return Stream.concat(states.stream(), aroundCommits.stream())
                .sorted(Comparator.comparing(State::at))
                .toList();
    }

    /// Puts and deletes a few rows.
    void change() {
        change(List.of());
    }

    /// Changes a few rows, and commits the locks of other keys, which need not have rows.
    void lockAndChange() {
        change(Stream.generate(this::anyKey).limit(4).distinct().sorted().toList());
    }

    /// Changes a few rows as a coordinator does that dies once its primary key is committed.
    void changeLeavingLocks() {
        SortedMap<ByteSlice, Optional<ByteSlice>> writes = randomWrites();
        if (Objects.equals(attempt(node -> commitPrimary(node, writes)), true)) {
            events.accept("locks left");
        } else {
            commit(writes, List.of());
        }
        record(writes);
    }

    /// Returns whether the transaction is certainly committed.
    private static boolean commitPrimary(
            Cluster.Node node, SortedMap<ByteSlice, Optional<ByteSlice>> writes) {
        Timestamp start = node.tso().oracle().next();
        ByteSlice primary = writes.firstKey();
        for (ByteSlice key : writes.keySet()) {
            Optional<ByteSlice> value = writes.get(key);
            Mutation mutation =
                    new Mutation(
                            value.isPresent() ? LockKind.PUT : LockKind.DELETE,
                            key,
                            value.orElse(ByteSlice.EMPTY),
                            false,
                            false,
                            start);
            Function<RegionHeader, RegionRequest> prewrite =
                    header ->
                            new RegionRequest.Prewrite(
                                    header,
                                    List.of(mutation),
                                    primary,
                                    start,
                                    Timestamp.ZERO,
                                    500,
                                    false,
                                    Timestamp.MAX,
                                    CommitProtocol.TWO_PHASE,
                                    List.of(),
                                    0);
            if (!succeeds(node, key, prewrite)) {
                return false;
            }
        }
        Timestamp commit = node.tso().oracle().next();
        return succeeds(
                node,
                primary,
                header -> new RegionRequest.Commit(header, List.of(primary), start, commit));
    }

    private static boolean succeeds(
            Cluster.Node node, ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return node.router().send(key, 30 * POLL_NANOS, request)
                        instanceof SendResult.Answered(RegionReply.Answer answer)
                && answer.error() == null;
    }

    private SortedMap<ByteSlice, Optional<ByteSlice>> randomWrites() {
        SortedMap<ByteSlice, Optional<ByteSlice>> writes = new TreeMap<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            writes.put(
                    anyKey(),
                    random.chance(0.3)
                            ? Optional.empty()
                            : Optional.of(value(ROW_BYTES.get(random.nextInt(ROW_BYTES.size())))));
        }
        return writes;
    }

    private void change(List<ByteSlice> locked) {
        SortedMap<ByteSlice, Optional<ByteSlice>> writes = randomWrites();
        Timestamp commit = commit(writes, locked);
        record(writes);
        if (commit != null && states.size() > 1) {
            State before = states.get(states.size() - 2);
            aroundCommits.add(new State(new Timestamp(commit.value() - 1), before.rows()));
            aroundCommits.add(new State(commit, states.getLast().rows()));
        }
    }

    /// Adds enough new rows for a file, by a bulk load or a transaction.
    void append() {
        SortedMap<ByteSlice, Optional<ByteSlice>> writes = new TreeMap<>();
        LoadPage.Builder builder = new LoadPage.Builder();
        int bytes = random.chance(0.5) ? 10 : 300;
        boolean isLoad = random.chance(0.75);
        // A shorter transaction would commit asynchronously, without files.
        for (int i = 0; i < (isLoad ? PAGE_KEYS : 4 * PAGE_KEYS); i++) {
            ByteSlice key = key(nextKey++);
            ByteSlice value = value(bytes);
            builder.add(key, value);
            writes.put(key, Optional.of(value));
        }
        LoadPage page = builder.take();
        if (!isLoad
                || !Objects.equals(
                        attempt(node -> node.transactions().loader().load(page) == null), true)) {
            commit(writes, List.of());
        }
        record(writes);
    }

    /// Reads a recent state and exports the changes since, unless it was collected or a node fails.
    void checkPast() {
        State then = states.get(Math.max(0, states.size() - 2 - random.nextInt(10)));
        State now = states.getLast();
        if (reads(then)) {
            events.accept("old read");
        }
        SortedMap<ByteSlice, ByteSlice> restored =
                attempt(node -> withChanges(node, then, now.at()));
        if (restored != null) {
            assertSame(restored, now);
            events.accept("incremental export");
        }
    }

    /// Exports a recent period as a backup does, with each request on any node. Unless the period is
    /// collected or a node fails, the versions must give the rows of each known state in it.
    void checkBackup() {
        int last = Math.max(0, states.size() - 1 - (random.chance(0.7) ? 0 : random.nextInt(10)));
        State base = states.get(Math.max(0, last - random.nextInt(25)));
        Timestamp until = states.get(last).at();
        boolean withBase = random.chance(0.2);
        int pageBytes = 1 + random.nextInt(random.chance(0.5) ? 300 : 20_000);
        SortedMap<ByteSlice, NavigableMap<Timestamp, Optional<ByteSlice>>> versions =
                exportPages(new VersionQuery(range, base.at(), until, withBase, pageBytes));
        if (versions == null) {
            return;
        }
        for (State state : history()) {
            if (!state.at().isBefore(base.at()) && !state.at().isAfter(until)) {
                SortedMap<ByteSlice, ByteSlice> restored =
                        withBase ? new TreeMap<>() : new TreeMap<>(base.rows());
                versions.forEach((key, ofKey) -> {
                    var visible = ofKey.floorEntry(state.at());
                    if (visible != null) {
                        restored.compute(key, (_, _) -> visible.getValue().orElse(null));
                    }
                });
                assertSame(restored, state);
            }
        }
        events.accept(withBase ? "backup with base values" : "backup");
    }

    /// Returns the versions by key and timestamp, or null if a request fails.
    private @Nullable SortedMap<ByteSlice, NavigableMap<Timestamp, Optional<ByteSlice>>>
            exportPages(VersionQuery query) {
        SortedMap<ByteSlice, NavigableMap<Timestamp, Optional<ByteSlice>>> versions =
                new TreeMap<>();
        for (List<VersionQuery> rest = List.of(query); !rest.isEmpty(); ) {
            VersionQuery next = rest.getFirst();
            int roomBytes = 1 + random.nextInt(8 * query.bytesMax());
            ExportedPages pages = attempt(node -> node.transactions().exportPages(next, roomBytes));
            if (pages == null) {
                return null;
            }
            for (CompressedPage page : pages.pages()) {
                ByteSlice bytes = BlockCompression.decompress(page.bytes(), page.pageBytes());
                for (VersionPage.Cursor each = new VersionPage(bytes).cursor(); each.next(); ) {
                    var ofKey = versions.computeIfAbsent(each.key(), _ -> new TreeMap<>());
                    ofKey.put(each.commit(), Optional.ofNullable(each.value()));
                    assertThat(versions.lastKey()).isEqualTo(each.key());
                    assertThat(ofKey.firstKey()).isEqualTo(each.commit());
                }
            }
            rest = pages.rest();
            world.env()
                    .tasks()
                    .sleepNanos(random.chance(0.1) ? random.between(0, 3 * POLL_NANOS) : 0);
        }
        return versions;
    }

    void checkPresent() {
        do {
            record(new TreeMap<>());
        } while (!reads(states.getLast()));
    }

    private boolean reads(State state) {
        SortedMap<ByteSlice, ByteSlice> read =
                attempt(node -> {
                    SortedMap<ByteSlice, ByteSlice> found = new TreeMap<>();
                    Transaction reader =
                            node.transactions().beginAt(Statements.SNAPSHOT, state.at());
                    try {
                        reader.beginStatement();
                        try (Transaction.RowCursor cursor =
                                reader.statement().scan(range, random.chance(0.5), 100)) {
                            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                                found.put(row.key(), row.value());
                            }
                        }
                        for (int i = 0; i < 4; i++) {
                            ByteSlice key = anyKey();
                            assertThat(reader.statement().get(key))
                                    .isEqualTo(state.rows().get(key));
                        }
                    } finally {
                        reader.rollback();
                    }
                    return found;
                });
        if (read != null) {
            assertSame(read, state);
        }
        return read != null;
    }

    private static void assertSame(SortedMap<ByteSlice, ByteSlice> found, State state) {
        assertThat(
                        Stream.concat(found.keySet().stream(), state.rows().keySet().stream())
                                .filter(key ->
                                        !Objects.equals(found.get(key), state.rows().get(key))))
                .as("keys that differ at %s", state.at())
                .isEmpty();
    }

    private SortedMap<ByteSlice, ByteSlice> withChanges(
            Cluster.Node node, State base, Timestamp until) {
        SortedMap<ByteSlice, ByteSlice> restored = new TreeMap<>(base.rows());
        Set<ByteSlice> seen = new HashSet<>();
        VersionQuery query =
                new VersionQuery(range, base.at(), until, false, 1 + random.nextInt(50_000));
        while (query != null) {
            VersionQuery.Result result = node.transactions().export(query);
            VersionPage.Cursor versions = result.page().cursor();
            while (versions.next()) {
                if (seen.add(versions.key())) {
                    restored.compute(versions.key(), (_, _) -> versions.value());
                }
            }
            query = result.rest();
        }
        return restored;
    }

    /// Repeats the same writes until they are acknowledged, so that unknown outcomes do not matter.
    /// Returns the commit timestamp, or null if an earlier attempt may have committed too.
    private @Nullable Timestamp commit(
            SortedMap<ByteSlice, Optional<ByteSlice>> writes, List<ByteSlice> locked) {
        AtomicInteger attempts = new AtomicInteger();
        Timestamp commit =
                retry(node -> {
                    attempts.incrementAndGet();
                    Transaction writer =
                            node.transactions()
                                    .begin(
                                            Statements.KINDS.get(
                                                    random.nextInt(Statements.KINDS.size())));
                    try {
                        Statements.run(
                                writer,
                                () -> {
                                    if (!locked.isEmpty()) {
                                        writer.statement()
                                                .lock(locked, RowLock.UPDATE, WaitPolicy.WAIT);
                                    }
                                    writes.forEach((key, value) ->
                                            value.ifPresentOrElse(
                                                    row -> writer.statement().put(key, row),
                                                    () -> writer.statement().delete(key)));
                                });
                        return writer.commit(Timestamp.MAX);
                    } catch (QuorateException error) {
                        writer.rollback();
                        throw error;
                    }
                });
        return attempts.get() == 1 ? commit : null;
    }

    private void record(SortedMap<ByteSlice, Optional<ByteSlice>> writes) {
        writes.forEach((key, value) -> rows.compute(key, (_, _) -> value.orElse(null)));
        states.add(new State(retry(node -> node.tso().oracle().next()), new TreeMap<>(rows)));
    }

    private <T> T retry(Function<Cluster.Node, T> work) {
        for (int tries = 0; tries < 200; tries++) {
            T result = attempt(work);
            if (result != null) {
                return result;
            }
            world.env().tasks().sleepNanos(POLL_NANOS);
        }
        throw new AssertionError("the cluster stays unavailable");
    }

    /// Runs on any node; null if that dies, or the work fails as it may under faults.
    private <T> @Nullable T attempt(Function<Cluster.Node, T> work) {
        List<Cluster.Node> nodes = cluster.running();
        Cluster.Node node = nodes.get(random.nextInt(nodes.size()));
        Promise<Optional<T>> result = new Promise<>();
        node.env()
                .tasks()
                .start(
                        prefix,
                        () -> {
                            try {
                                result.complete(Optional.of(work.apply(node)));
                            } catch (QuorateException error) {
                                if (!Statements.isUnknown(error)) {
                                    Statements.checkAborted(error);
                                }
                                result.complete(Optional.empty());
                            }
                        });
        while (cluster.running().contains(node)) {
            Optional<T> done = result.await(world.env(), POLL_NANOS);
            if (done != null) {
                return done.orElse(null);
            }
        }
        return null;
    }

    private ByteSlice key(int number) {
        return ByteSlice.utf8(prefix + (10_000 + number));
    }

    private ByteSlice value(int bytes) {
        return ByteSlice.utf8((100_000 + random.nextInt(900_000)) + "v".repeat(bytes - 6));
    }
}
