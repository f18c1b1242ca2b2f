package io.quorate.sql.internal.job;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the tasks of one job share on one node, such as sorted files. It is released when the job has ended or its
/// coordinator is lost, after the last task has returned. For any thread.
public final class JobResources {
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Class<?>, Resource> resources = new LinkedHashMap<>(); // guarded by lock

    public interface Resource {
        void close();
    }

    /// The job's resource of a class, created at its first use.
    public <R extends Resource> R get(Class<R> type, Supplier<R> create) {
        lock.lock();
        try {
            return type.cast(resources.computeIfAbsent(type, _ -> create.get()));
        } finally {
            lock.unlock();
        }
    }

    public <R extends Resource> @Nullable R find(Class<R> type) {
        lock.lock();
        try {
            return type.cast(resources.get(type));
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            resources.values().forEach(Resource::close);
            resources.clear();
        } finally {
            lock.unlock();
        }
    }
}
