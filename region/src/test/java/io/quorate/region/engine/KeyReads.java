package io.quorate.region.engine;

import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.replica.RegionReplica;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;

/// Opens RocksDB engines for a simulation, and counts the keys that regions read for foreground requests: lookups, moves of cursors, and
/// the overwritten keys and tombstones that RocksDB skips within a move.
public final class KeyReads implements AutoCloseable {
    private static final Set<String> READS =
            Set.of(
                    "get",
                    "getAll",
                    "seek",
                    "seekForPrevious",
                    "seekToFirst",
                    "seekToLast",
                    "next",
                    "previous");

    private final Path directory;
    private final List<RocksEngine> engines = new ArrayList<>();
    private boolean isCounting;
    private long keys;

    public KeyReads(Path directory) {
        this.directory = directory;
    }

    public StorageEngine openEngine() {
        RocksEngine engine =
                RocksEngine.open(directory.resolve("engine" + engines.size()), 128 << 20);
        engines.add(engine);
        return counting(StorageEngine.class, engine);
    }

    public long during(Runnable work) {
        keys = 0;
        isCounting = true;
        work.run();
        isCounting = false;
        return keys;
    }

    @Override
    public void close() {
        engines.forEach(RocksEngine::close);
    }

    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    try {
                        return isCounting && Priority.current() != Priority.BULK
                                ? count(target, method, arguments)
                                : method.invoke(target, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static boolean isInRequest() {
        String replica = RegionReplica.class.getName();
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(replica)));
    }

    private Object count(Object target, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (target instanceof StorageEngine || !READS.contains(method.getName())) {
            Object result = method.invoke(target, arguments);
            return switch (result) {
                case EngineSnapshot snapshot when isInRequest() ->
                        counting(EngineSnapshot.class, snapshot);
                case Cursor cursor -> counting(Cursor.class, cursor);
                case null, default -> result;
            };
        }
        // RocksDB's counters belong to the thread, so any engine gives them.
        RocksEngine any = engines.getFirst();
        any.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
        PerfContext counters = any.db().getPerfContext();
        counters.reset();
        Object result = method.invoke(target, arguments);
        keys += result instanceof List<?> values ? values.size() : 1;
        keys += counters.getInternalKeySkippedCount() + counters.getInternalDeleteSkippedCount();
        any.db().setPerfLevel(PerfLevel.DISABLE);
        return result;
    }
}
