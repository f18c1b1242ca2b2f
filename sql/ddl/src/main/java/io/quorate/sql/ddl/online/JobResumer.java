package io.quorate.sql.ddl.online;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TableSelection;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import java.util.ArrayList;
import java.util.List;

/// The index jobs whose node has died: the index is unfinished, and nobody holds the job's lock on its table. That lock
/// also keeps out nodes of 0.3.0, which have no scheduler.
public final class JobResumer implements JobSource {
    private static final int PARALLELISM = 4;

    private final SchemaManager schemas;
    private final Runner runner;
    private final TableSelection unfinished =
            new TableSelection(
                    table -> table.secondary().stream().anyMatch(index -> !index.isValid()));

    /// Owned by the scheduler's thread, as is `due`.
    private long seenVersion = -1;

    private List<Due> due = List.of();

    /// Calls [ConcurrentIndexes#resume] in a new session of the database.
    public interface Runner {
        void resume(long database, long table);
    }

    public JobResumer(SchemaManager schemas, Runner runner) {
        this.schemas = schemas;
        this.runner = runner;
    }

    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        if (catalog != null && catalog.version() != seenVersion) {
            seenVersion = catalog.version();
            due = new ArrayList<>();
            for (TableDescriptor table : unfinished.in(catalog)) {
                long database = catalog.databaseOfTable(table.oid(), Catalog.SHARED);
                table.secondary().stream()
                        .filter(index -> !index.isValid())
                        .findFirst()
                        .ifPresent(index ->
                                due.add(
                                        new Due(
                                                "index " + index.oid(),
                                                () -> resume(database, table.oid()))));
            }
        }
        return due;
    }

    @Override
    public int parallelism() {
        return PARALLELISM;
    }

    private void resume(long database, long table) {
        schemas.inBackground(publisher -> {
            LockTag tag = LockTag.relation(table);
            if (publisher.locks().tryLock(tag, IndexJob.LOCK, SessionLocks.Scope.SESSION)) {
                publisher.locks().unlock(tag, IndexJob.LOCK);
                runner.resume(database, table);
            }
        });
    }
}
