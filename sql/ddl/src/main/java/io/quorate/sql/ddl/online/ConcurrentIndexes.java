package io.quorate.sql.ddl.online;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// CREATE INDEX, DROP INDEX and REINDEX with CONCURRENTLY. Each commits a first step, which leaves one
/// index of a table unfinished, and then runs the [IndexJob] for that index.
public final class ConcurrentIndexes {
    private static final String CREATE = "CREATE INDEX CONCURRENTLY";
    private static final String REINDEX = "REINDEX CONCURRENTLY";

    private final SchemaManager schemas;
    private final JobSession session;
    private final SessionLocks locks;

    /// An index and the oid of its table.
    public record Target(long table, IndexDescriptor index) {}

    public ConcurrentIndexes(SchemaManager schemas, JobSession session) {
        this.schemas = schemas;
        this.session = session;
        this.locks = session.publisher().locks();
    }

    /// @param firstStep adds the index as DELETE_ONLY; gives null if nothing is left to do
    /// @return what that gave
    public @Nullable Target create(Supplier<@Nullable Target> firstStep) {
        return run(CREATE, firstStep, (table, index) -> table.index(index.oid()) != null);
    }

    /// @param firstStep marks the index as DROPPING; gives null if nothing is left to do
    public void drop(Supplier<@Nullable Target> firstStep) {
        run(null, firstStep, (table, index) -> table.index(index.oid()) == null);
    }

    /// Builds a copy of a secondary index, and exchanges their entries. Does nothing if it is gone.
    public void rebuild(Target target) {
        run(
                REINDEX,
                () -> addCopy(target),
                (table, copy) -> {
                    IndexDescriptor index = table.index(target.index().oid());
                    return index != null && index.storage() == copy.storage();
                });
    }

    private @Nullable Target addCopy(Target target) {
        SchemaTransaction changes = session.changes();
        TableDescriptor table = changes.known().table(target.table());
        IndexDescriptor old = table == null ? null : table.index(target.index().oid());
        if (table == null || old == null || !old.isValid()) {
            return null;
        }
        changes.lock(DdlLock.ONLINE, table);
        String name =
                new ObjectNames(changes.known()).choose(table.schema(), old.name(), "", "ccnew");
        IndexDescriptor copy =
                Backfill.recorded(old, table)
                        .copyAs(changes.newId(), name)
                        .withStorage(changes.newId(), 1)
                        .withState(IndexDescriptor.State.DELETE_ONLY);
        List<IndexDescriptor> secondary = new ArrayList<>(table.secondary());
        secondary.add(copy);
        changes.put(table.withSecondary(secondary).compatibleWith(table));
        JobRecord.begun(old.oid()).write(changes.transaction(), copy.oid());
        return new Target(table.oid(), copy);
    }

    /// @param command null for a drop
    /// @param succeeded judges the table afterwards, since another node may have ended the job
    private @Nullable Target run(
            @Nullable String command,
            Supplier<@Nullable Target> firstStep,
            BiPredicate<TableDescriptor, IndexDescriptor> succeeded) {
        List<LockTag> held = new ArrayList<>();
        try {
            Target target =
                    session.commitStep(
                                    () -> {
                                        Target begun = firstStep.get();
                                        // Before the commit, so that no other node takes the job
                                        // for an orphan.
                                        if (begun != null
                                                && !held.contains(
                                                        LockTag.relation(begun.table()))) {
                                            locks.lock(
                                                    LockTag.relation(begun.table()),
                                                    IndexJob.LOCK,
                                                    Scope.SESSION);
                                            held.add(LockTag.relation(begun.table()));
                                        }
                                        return Optional.ofNullable(begun);
                                    })
                            .orElse(null);
            if (target == null) {
                return null;
            }
            new IndexJob(schemas, session, target.table(), target.index().oid(), command)
                    .run(command == null);
            TableDescriptor table = schemas.catalog().table(target.table());
            if (table == null ? command != null : !succeeded.test(table, target.index())) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "the work on index \""
                                        + target.index().name()
                                        + "\" was ended by another session")
                        .withDetail(
                                "This node was cut off from the cluster, and another one took the job over.")
                        .withHint("Run the statement again.");
            }
            return target;
        } finally {
            held.forEach(tag -> locks.unlock(tag, IndexJob.LOCK));
        }
    }

    /// Continues the jobs on a table, unless another session is at them.
    public void resume(long tableOid) {
        LockTag tag = LockTag.relation(tableOid);
        if (!locks.tryLock(tag, IndexJob.LOCK, Scope.SESSION)) {
            return;
        }
        try {
            TableDescriptor table = schemas.reload().table(tableOid);
            for (IndexDescriptor index :
                    table == null ? List.<IndexDescriptor>of() : table.secondary()) {
                if (!index.isValid()) {
                    new IndexJob(
                                    schemas,
                                    session,
                                    tableOid,
                                    index.oid(),
                                    index.isBeingBuilt() ? CREATE : null)
                            .resume();
                }
            }
        } finally {
            locks.unlock(tag, IndexJob.LOCK);
        }
    }
}
