package io.quorate.sql.ddl.online;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds index jobs whose node has died: the index is unfinished, and nobody holds the job's lock on its
/// table. Every node looks, and the first to get the lock continues the job.
public final class JobResumer {
    private static final Logger log = LoggerFactory.getLogger(JobResumer.class);
    private static final long LOOK_NANOS = 1_000_000_000L;

    private final Env env;
    private final SchemaManager schemas;
    private final Runner runner;
    private final Consumer<Catalog> otherJobs;
    private final Set<Long> running = ConcurrentHashMap.newKeySet();
    private long finishedVersion = -1; // owned by the loop

    /// Calls [ConcurrentIndexes#resume] in a new session of the database.
    public interface Runner {
        void resume(long database, long table);
    }

    /// @param otherJobs starts the other work that a catalog calls for. Called at each look; must not wait
    public JobResumer(SchemaManager schemas, Runner runner, Consumer<Catalog> otherJobs) {
        this.otherJobs = otherJobs;
        this.env = schemas.env();
        this.schemas = schemas;
        this.runner = runner;
    }

    /// Runs until the schema manager stops.
    public void start() {
        env.tasks()
                .start(
                        "index-jobs",
                        () -> {
                            while (!schemas.isStopped()) {
                                env.tasks().attempt("index-jobs", this::look);
                                Cancellation.sleep(env, LOOK_NANOS);
                            }
                        });
    }

    private void look() {
        Catalog catalog = schemas.leases().current();
        if (catalog == null) {
            return;
        }
        otherJobs.accept(catalog);
        if (catalog.version() == finishedVersion) {
            return;
        }
        boolean isFinished = true;
        for (TableDescriptor table : catalog.tables()) {
            if (!table.secondary().stream().allMatch(IndexDescriptor::isValid)) {
                isFinished = false;
                long database = catalog.databaseOfTable(table.oid(), Catalog.SHARED);
                if (running.add(table.oid())) {
                    env.tasks()
                            .start(
                                    "index-job",
                                    () ->
                                            env.tasks()
                                                    .attempt(
                                                            "index-job",
                                                            () -> resume(database, table)));
                }
            }
        }
        finishedVersion = isFinished ? catalog.version() : -1;
    }

    private void resume(long database, TableDescriptor table) {
        try {
            schemas.inBackground(publisher -> {
                LockTag tag = LockTag.relation(table.oid());
                if (publisher.locks().tryLock(tag, IndexJob.LOCK, Scope.SESSION)) {
                    publisher.locks().unlock(tag, IndexJob.LOCK);
                    runner.resume(database, table.oid());
                }
            });
        } catch (QuorateException error) {
            log.warn(
                    "resumed index job failed table={} sqlstate={} reason=\"{}\" detail=\"{}\"",
                    table.name(),
                    error.code().sqlState(),
                    error.message(),
                    error.detail());
        } finally {
            running.remove(table.oid());
        }
    }
}
