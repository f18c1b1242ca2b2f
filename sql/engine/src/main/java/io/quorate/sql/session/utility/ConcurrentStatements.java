package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.IndexStatements;
import io.quorate.sql.ddl.online.ConcurrentIndexes;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.CrossDatabaseNames;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.TransactionBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The statements that run as several transactions: those with CONCURRENTLY. Where that is impossible
/// they run as one, with a warning.
final class ConcurrentStatements {
    private final SessionScope session;
    private final TransactionBlock block;
    private final TemporaryObjects temporary;
    private final SessionLocks locks;
    private final SchemaManager schemas;
    private final DdlStatements ddl;
    private final IndexStatements steps;
    private final SchemaChange change;
    private final IntegrityStatements integrity;

    ConcurrentStatements(
            SessionScope session,
            SchemaManager schemas,
            DdlStatements ddl,
            SchemaChange change,
            IntegrityStatements integrity) {
        this.session = session;
        this.schemas = schemas;
        this.ddl = ddl;
        this.steps = new IndexStatements(change);
        this.change = change;
        this.integrity = integrity;
        block = session.transactions().block();
        temporary = session.transactions().temporary();
        locks = session.transactions().locks();
    }

    /// Returns the command tag; null if the statement is left to run in the session's transaction.
    @Nullable String runIfConcurrent(Statement statement) {
        return switch (statement) {
            case TableStatement.CreateIndex create when create.concurrently() && standsAlone() -> {
                create(create);
                yield "CREATE INDEX";
            }
            case ObjectStatement.Drop drop when drop.concurrently() && standsAlone() -> drop(drop);
            case UtilityStatement.Rebuild rebuild when rebuild.concurrently() && standsAlone() ->
                    rebuild(rebuild);
            case TableStatement.AlterTable alter
                    when alter.actions().size() == 1
                            && alter.actions().getFirst()
                                    instanceof AlterAction.DetachPartition detach
                            && detach.mode() == AlterAction.DetachPartition.Mode.CONCURRENTLY
                            && standsAlone() -> {
                detach(alter, detach);
                yield "ALTER TABLE";
            }
            default -> null;
        };
    }

    /// Detaches at once, and then waits for the partition's older writers without holding anybody up.
    private void detach(TableStatement.AlterTable statement, AlterAction.DetachPartition detach) {
        List<TableDescriptor> detached =
                change.commitStep(() -> {
                    CrossDatabaseNames.refuseIn(statement, session.schema());
                    session.authorize(statement, session.schema(), session.searchPath());
                    return ddl.detachConcurrently(statement, detach, change);
                });
        for (TableDescriptor table : detached) {
            locks.awaitHolders(LockTag.relation(table.oid()), TableLockMode.EXCLUSIVE);
        }
        // A transaction with an older snapshot must not begin to write there.
        change.commitStep(() -> {
            for (TableDescriptor table : detached) {
                TableDescriptor now = change.changes().known().table(table.oid());
                if (now != null && now.compatibleSince() < table.version()) {
                    change.changes().lock(DdlLock.ONLINE, now);
                    change.changes().put(now.withoutOlderWriters());
                }
            }
            return detached;
        });
    }

    /// Builds the index of a partitioned table on one partition after the other. After an error it is dropped, unless that
    /// fails too, as it does after a cancel of the statement.
    private void create(TableStatement.CreateIndex statement) {
        List<Target> incomplete = new ArrayList<>();
        try {
            indexes()
                    .create(
                            null,
                            authorized(statement, () -> steps.create(statement, true)),
                            (top, job) -> {
                                if (!statement.only()) {
                                    incomplete.add(top);
                                    buildOnPartitions(top, job);
                                }
                            });
        } catch (QuorateException error) {
            incomplete.forEach(top -> dropAfter(error, top));
            throw error;
        }
    }

    private void dropAfter(QuorateException error, Target top) {
        try {
            change.commitStep(() -> {
                steps.drop(top);
                return top;
            });
        } catch (QuorateException notDropped) {
            error.addSuppressed(notDropped);
            session.warn("01000", "index \"" + top.index().name() + "\" remains invalid; drop it");
        }
    }

    private void buildOnPartitions(Target above, JobPart job) {
        Schema schema = schemas.catalog().schema(session.schema().databaseOid());
        TableDescriptor table = schema.table(above.table());
        List<TableDescriptor> partitions =
                table != null && table.isPartitioned() ? schema.childrenOf(table) : List.of();
        for (int i = 0; i < partitions.size(); i++) {
            long partition = partitions.get(i).oid();
            indexes()
                    .create(
                            job.share(i, partitions.size()),
                            () -> steps.copyTo(partition, above),
                            this::buildOnPartitions);
        }
    }

    private @Nullable String drop(ObjectStatement.Drop drop) {
        if (drop.names().size() > 1 || drop.cascade()) {
            warn("0A000", "with CASCADE or several indexes");
            return null;
        }
        QualifiedName name = drop.names().getFirst();
        TableDescriptor table =
                session.schema()
                        .findTableOfIndex(
                                ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (table != null && table.isPartitioned()) {
            warn("0A000", "for the index of a partitioned table");
            return null;
        }
        indexes().drop(authorized(drop, () -> steps.beginDrop(drop)));
        return "DROP INDEX";
    }

    private @Nullable String rebuild(UtilityStatement.Rebuild rebuild) {
        List<Target> targets = integrity.indexesOf(rebuild);
        if (targets.stream().anyMatch(target -> target.index().primary())) {
            warn("0A000", "for a primary key, which holds the rows");
            return null;
        }
        if (targets.stream().anyMatch(target -> temporary.hasRelation(target.table()))) {
            return null;
        }
        for (Target target : targets) {
            if (target.index().isExclusion()) {
                skipExclusion(target, rebuild);
            } else {
                indexes().rebuild(target);
            }
        }
        return "REINDEX";
    }

    /// A first step that restarts may find another object under the name.
    private Supplier<@Nullable Target> authorized(
            Statement statement, Supplier<@Nullable Target> step) {
        return () -> {
            session.authorize(statement, session.schema(), session.searchPath());
            return step.get();
        };
    }

    private ConcurrentIndexes indexes() {
        return new ConcurrentIndexes(schemas, change);
    }

    /// Earlier statements of a pipeline share the transaction, as those of a block do.
    private boolean standsAlone() {
        boolean isAlone = !block.isInBlock() && block.isFresh();
        if (!isAlone) {
            warn("25001", "inside a transaction block");
        }
        return isAlone;
    }

    private void skipExclusion(Target target, UtilityStatement.Rebuild rebuild) {
        if (rebuild.command().equals("reindex index")) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "concurrent index creation for exclusion constraints is not supported");
        }
        TableDescriptor table = session.schema().table(target.table());
        if (table != null) {
            session.notice(
                    new Notice(
                            "WARNING",
                            "0A000",
                            "cannot reindex exclusion constraint index \"%s.%s\" concurrently, skipping"
                                    .formatted(table.schema(), target.index().name()),
                            null,
                            null));
        }
    }

    private void warn(String sqlState, String circumstance) {
        session.notice(
                new Notice(
                        "WARNING",
                        sqlState,
                        "CONCURRENTLY has no effect " + circumstance,
                        "Writes to the table wait until the transaction ends.",
                        null));
    }
}
