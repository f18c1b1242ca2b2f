package io.quorate.sql.ddl.online;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// CREATE INDEX, DROP INDEX and REINDEX with CONCURRENTLY. Each commits a first step, which leaves one
/// index of a table unfinished, and then runs the [IndexJob] for that index. SHOW JOBS lists it from then on.
public final class ConcurrentIndexes {
    private static final String CREATE = "CREATE INDEX CONCURRENTLY";
    private static final String REINDEX = "REINDEX CONCURRENTLY";

    private final SchemaManager schemas;
    private final JobSession session;
    private final SessionLocks locks;

    /// An index and the oid of its table.
    public record Target(long table, IndexDescriptor index) {}

    /// The result of a first step.
    private record Begun(Target target, JobSpec spec) {}

    public ConcurrentIndexes(SchemaManager schemas, JobSession session) {
        this.schemas = schemas;
        this.session = session;
        this.locks = session.publisher().locks();
    }

    /// @param job the part of a running job that builds the index; null to start a job
    /// @param firstStep adds the index as DELETE_ONLY; gives null if nothing is left to do
    /// @param rest continues the job once the index is built and its table is unlocked
    public void create(
            @Nullable JobPart job,
            Supplier<@Nullable Target> firstStep,
            BiConsumer<Target, JobPart> rest) {
        run(job, CREATE, firstStep, (table, index) -> table.index(index.oid()) != null, rest);
    }

    /// @param firstStep marks the index as DROPPING; gives null if nothing is left to do
    public void drop(Supplier<@Nullable Target> firstStep) {
        run(
                null,
                null,
                firstStep,
                (table, index) -> table.index(index.oid()) == null,
                (_, _) -> {});
    }

    /// Builds a copy of a secondary index, and exchanges their entries. Does nothing if it is gone.
    public void rebuild(Target target) {
        run(
                null,
                REINDEX,
                () -> addCopy(target),
                (table, copy) -> {
                    IndexDescriptor index = table.index(target.index().oid());
                    return index != null && index.storage() == copy.storage();
                },
                (_, _) -> {});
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
    private void run(
            @Nullable JobPart job,
            @Nullable String command,
            Supplier<@Nullable Target> firstStep,
            BiPredicate<TableDescriptor, IndexDescriptor> succeeded,
            BiConsumer<Target, JobPart> rest) {
        List<LockTag> held = new ArrayList<>();
        try {
            Begun begun =
                    session.commitStep(() ->
                                    Optional.ofNullable(firstStep.get())
                                            .map(target -> begin(target, command == null, held)))
                            .orElse(null);
            if (begun == null) {
                return;
            }
            Consumer<JobPart> body =
                    part -> {
                        finish(part, command, begun.target(), succeeded);
                        unlock(held);
                        rest.accept(begun.target(), part);
                    };
            if (job == null) {
                session.jobs().runInParts(begun.spec(), body);
            } else {
                body.accept(job);
            }
        } finally {
            unlock(held);
        }
    }

    /// Locks the table before the first step commits, so that no other node takes the job for an orphan.
    private Begun begin(Target target, boolean isDrop, List<LockTag> held) {
        LockTag tag = LockTag.relation(target.table());
        if (!held.contains(tag)) {
            locks.lock(tag, IndexJob.LOCK, Scope.SESSION);
            held.add(tag);
        }
        TableDescriptor table =
                Check.present(
                        session.changes().known().table(target.table()),
                        "the step has changed the table");
        return new Begun(target, specOf(table, target.index(), isDrop));
    }

    private void unlock(List<LockTag> held) {
        held.forEach(tag -> locks.unlock(tag, IndexJob.LOCK));
        held.clear();
    }

    private void finish(
            JobPart job,
            @Nullable String command,
            Target target,
            BiPredicate<TableDescriptor, IndexDescriptor> succeeded) {
        new IndexJob(schemas, session, job, target.table(), target.index().oid(), command)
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
    }

    private JobSpec specOf(TableDescriptor table, IndexDescriptor index, boolean isDrop) {
        Principal user = session.principal();
        return new JobSpec(
                isDrop && ClusterFeature.INDEX_DROP_JOBS.isActive(schemas.env())
                        ? JobSpec.Kind.INDEX_DROP
                        : JobSpec.Kind.INDEX_BUILD,
                index.name() + " on " + table.schema() + "." + table.name(),
                user.schema().databaseOid(),
                user.oid());
    }

    /// Continues the jobs on a table, unless another session is at them.
    public void resume(long tableOid) {
        LockTag tag = LockTag.relation(tableOid);
        if (!locks.tryLock(tag, IndexJob.LOCK, Scope.SESSION)) {
            return;
        }
        try {
            TableDescriptor table = schemas.reload().table(tableOid);
            if (table == null) {
                return;
            }
            for (IndexDescriptor index : table.secondary()) {
                if (!index.isValid()) {
                    String command = index.isBeingBuilt() ? CREATE : null;
                    session.jobs()
                            .runInParts(
                                    specOf(table, index, command == null),
                                    job ->
                                            new IndexJob(
                                                            schemas,
                                                            session,
                                                            job,
                                                            tableOid,
                                                            index.oid(),
                                                            command)
                                                    .resume());
                }
            }
        } finally {
            locks.unlock(tag, IndexJob.LOCK);
        }
    }
}
