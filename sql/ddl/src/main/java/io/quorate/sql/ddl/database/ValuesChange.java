package io.quorate.sql.ddl.database;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.recompute.StoredRows;
import io.quorate.sql.ddl.recompute.StoredStems;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import java.util.List;

/// Changes the [ValuesVersion] of a database.
///
/// The new version and the [recomputed][Recomputation] tables commit as one version of the catalog.
/// So every statement finds the data that the functions of its schema compute. Concurrent DDL in
/// the database conflicts with the change, and writers of the affected tables wait for it.
///
/// @param oid of the database, which need not be the session's
record ValuesChange(long oid, DdlSession session) {
    /// Gives the database the values of the version that it presents, if no data stands in the way.
    /// Otherwise it keeps its values and says so: changing only the presented version has always worked.
    void followPresentedVersion() {
        SchemaTransaction changes = session.changes();
        ValuesVersion from = database().valuesVersion();
        ValuesVersion to = database().postgresVersion().ownValues();
        if (from == to) {
            return;
        }
        List<String> columns =
                StoredStems.columnsIn(changes.catalog().schema(oid).tables(), from, to);
        if (!columns.isEmpty()) {
            session.warn("01000", kept("column " + columns.getFirst() + " holds their stems", to));
            return;
        }
        SchemaTransaction.Mark mark = changes.mark();
        TemporaryObjects.State temporary = changes.temporary().mark();
        try {
            DatabaseDescriptor changed = database().with(to);
            inDatabase(() ->
                    StoredRows.requireReproducible(Staleness.ofValues(changed, session), session));
            set(to);
        } catch (QuorateException failure) {
            if (!isObstacle(failure)) {
                throw failure;
            }
            changes.rollbackTo(mark);
            changes.temporary().rollbackTo(temporary);
            session.warn("01000", kept("their change failed: " + failure.message(), to));
        }
    }

    /// Whether the statement can go on after this failure to change the values.
    private boolean isObstacle(QuorateException failure) {
        if (Restart.of(failure) != null) {
            return false;
        }
        // A transaction that keeps its snapshot cannot compute the rows that were written since.
        return failure.code() == ErrorCode.SERIALIZATION_FAILURE
                ? session.changes().keepsSnapshot()
                : failure.code() == ErrorCode.LOCK_NOT_AVAILABLE
                        || Recomputation.blamesDefinition(failure);
    }

    /// Throws what the rows violate under these values.
    void set(ValuesVersion version) {
        DatabaseDescriptor before = database();
        session.changes().put(before.with(version));
        recomputeFrom(before);
    }

    /// Recomputes all tables, whose data was computed in a database with this descriptor.
    void recomputeFrom(DatabaseDescriptor source) {
        inDatabase(() -> {
            Recomputation.run(Staleness.ofValues(source, session), session);
            StoredStems.warn(session.changes().known().tables(), source.valuesVersion(), session);
        });
    }

    private void inDatabase(Runnable work) {
        SchemaTransaction changes = session.changes();
        if (oid == changes.temporary().database()) {
            work.run();
        } else {
            changes.temporary().inDatabase(oid, work);
        }
    }

    private String kept(String reason, ValuesVersion wanted) {
        return "database \"%s\" keeps the values of PostgreSQL %d, because %s; ALTER DATABASE with POSTGRES_VALUES %d changes them"
                .formatted(
                        database().name(),
                        database().valuesVersion().major(),
                        reason,
                        wanted.major());
    }

    private DatabaseDescriptor database() {
        return Check.present(session.changes().catalog().database(oid), "it has just been stored");
    }
}
