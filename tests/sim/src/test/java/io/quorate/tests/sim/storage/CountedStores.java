package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.RocksEngine;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A simulated cluster on RocksDB, which counts what its three stores read.
final class CountedStores implements AutoCloseable {
    /// Marks the rows whose reads are counted.
    static final String MARK = "a counted row";

    /// RocksDB reads the locks of fewer keys one by one, and of more in one pass of a cursor.
    private static final int LOCKS_IN_ONE_PASS_MIN = 32;

    private static final Set<String> READS =
            Set.of("get", "getAll", "cursor", "impatientCursor", "countBytes");

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final List<RocksEngine> stores = new ArrayList<>();
    private final Cluster cluster;

    /// The keys that were looked up one by one, with or without a value.
    private final List<ByteSlice> lookups = new ArrayList<>();

    private int cursorMoves;
    private int rowsRead;
    private long bytesRead;
    private int longValuesRead;

    /// The calls by which appliers have read. Null unless they are being listed.
    private @Nullable List<String> readsAtApply;

    record Connection(Env env, SqlConversation sql) {}

    CountedStores(Path directory, VersionRange release) {
        world.allow(Shortcut.KNOWN_PREDECESSOR);
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        SplitConfig.STANDARD,
                        (_, _) -> {
                            stores.add(
                                    RocksEngine.open(
                                            directory.resolve("store" + stores.size()), 64 << 20));
                            return counting(StorageEngine.class, stores.getLast(), false);
                        });
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
        cluster.startAs(release);
        cluster.storeBy(RegionStoreOptions.of(Cluster.NODES.size()));
        cluster.collectNoGarbage();
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    @Override
    public void close() {
        world.close();
        stores.forEach(RocksEngine::close);
    }

    List<ByteSlice> lookups() {
        return lookups;
    }

    /// How often commands and appliers have moved a cursor. Periodic work scans too, and is left out.
    int cursorMoves() {
        return cursorMoves;
    }

    /// How often a row with the [#MARK] was read.
    int rowsRead() {
        return rowsRead;
    }

    /// The bytes of the values that were read.
    long bytesRead() {
        return bytesRead;
    }

    /// How often a value of over 16 KiB was read.
    int longValuesRead() {
        return longValuesRead;
    }

    /// Lets the time pass in which a region logs its row locks, after a split or a change of leader.
    void settle() {
        world.runFor(Duration.ofSeconds(4));
    }

    /// Runs a script, and counts until its second phase is applied.
    void count(Connection client, String script) {
        world.runFor(Duration.ofMillis(300));
        lookups.clear();
        cursorMoves = 0;
        rowsRead = 0;
        bytesRead = 0;
        longValuesRead = 0;
        run(client, script);
        world.runFor(Duration.ofMillis(300));
    }

    /// Runs a script, and returns the calls by which the stores read while they apply its entries.
    List<String> readsAtApply(Connection client, String script) {
        List<String> reads = new ArrayList<>();
        readsAtApply = reads;
        count(client, script);
        readsAtApply = null;
        return reads;
    }

    /// Returns the sum of a counter over all nodes.
    long counted(String metric) {
        return cluster.everCounted(metric);
    }

    Connection connect(int gateway) {
        Cluster.Node node = cluster.node(new NodeId(gateway));
        return new Connection(node.env(), world.call(node.env(), () -> engines.converse(node)));
    }

    <T> T call(Connection connection, Supplier<T> work) {
        return world.call(connection.env(), work);
    }

    /// Commits a transaction below the SQL layer.
    void write(Consumer<Transaction> writes) {
        Cluster.Node node = cluster.node(new NodeId(1));
        world.run(
                node.env(),
                () -> {
                    Transaction transaction = node.transactions().begin(Statements.SNAPSHOT);
                    transaction.beginStatement();
                    writes.accept(transaction);
                    transaction.statement().checkWrites();
                    transaction.commit(Timestamp.MAX);
                });
    }

    List<Object[]> run(Connection connection, String script) {
        List<Object[]> rows = List.of();
        for (String statement : script.split("; ", -1)) {
            rows = world.call(connection.env(), () -> connection.sql().execute(statement));
        }
        return rows;
    }

    /// @param isOfWrite whether the target is a cursor that a command or an applier has opened
    private <T> T counting(Class<T> type, T target, boolean isOfWrite) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (isOfWrite && Set.of("seek", "next").contains(method.getName())) {
                        cursorMoves++;
                    }
                    try {
                        return noted(method.getName(), arguments, method.invoke(target, arguments));
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object noted(String method, Object[] arguments, Object result) {
        if (readsAtApply != null && READS.contains(method) && isCalledBy("RegionMachine")) {
            readsAtApply.add(method + " " + arguments[0]);
        }
        if (method.equals("get") && arguments[0] != Family.STATE) {
            lookups.add((ByteSlice) arguments[1]);
            noteValue(result);
        } else if (method.equals("getAll") && result instanceof List<?> values) {
            if (arguments[0] != Family.LOCK || values.size() < LOCKS_IN_ONE_PASS_MIN) {
                ((List<?>) arguments[1]).forEach(key -> lookups.add((ByteSlice) key));
            }
            if (arguments[0] != Family.LOCK) {
                values.forEach(this::noteValue);
            }
        } else if (method.equals("value")) {
            noteValue(result);
        }
        return switch (result) {
            case EngineSnapshot snapshot -> counting(EngineSnapshot.class, snapshot, false);
            case Cursor cursor when arguments[0] != Family.LOCK ->
                    counting(
                            Cursor.class,
                            cursor,
                            isCalledBy("WritePipeline|DecisionCarrier|RegionMachine"));
            case null, default -> result;
        };
    }

    /// @param classes a pattern of the simple names of classes that replicas consist of
    private static boolean isCalledBy(String classes) {
        Pattern names = Pattern.compile("io.quorate.region.replica.(" + classes + ")");
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> names.matcher(frame.getClassName()).lookingAt()));
    }

    private void noteValue(Object value) {
        bytesRead += value instanceof ByteSlice read ? read.length() : 0;
        longValuesRead += value instanceof ByteSlice read && read.length() > 16 << 10 ? 1 : 0;
        if (value instanceof ByteSlice bytes && bytes.toUtf8().contains(MARK)) {
            rowsRead++;
        }
    }
}
