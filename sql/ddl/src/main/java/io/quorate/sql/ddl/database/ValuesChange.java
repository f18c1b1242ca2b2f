package io.quorate.sql.ddl.database;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.recompute.StoredRows;
import io.quorate.sql.ddl.recompute.StoredStems;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.List;

/// Changes the [ValuesVersion] of a database.
///
/// The new version and the [recomputed][Recomputation] tables commit as one version of the catalog.
/// So every statement finds the data that the functions of its schema compute. Concurrent DDL in
/// the database conflicts with the change, and writers of the affected tables wait for it.
///
/// @param oid of the database, which need not be the session's
record ValuesChange(long oid, DdlSession session) {
    /// Gives the database the values of the version that it presents. Throws if data stands in the
    /// way, also data that [#set] would replace or leave behind.
    void followPresentedVersion() {
        ValuesVersion from = database().valuesVersion();
        ValuesVersion to = database().postgresVersion().ownValues();
        if (from == to) {
            return;
        }
        try {
            List<String> columns =
                    StoredStems.columnsIn(
                            session.changes().catalog().schema(oid).tables(), from, to);
            if (!columns.isEmpty()) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "column %s holds the stems of PostgreSQL %d"
                                .formatted(columns.getFirst(), from.major()));
            }
            DatabaseDescriptor changed = database().with(to);
            inDatabase(() ->
                    StoredRows.requireReproducible(Staleness.ofValues(changed, session), session));
            set(to);
        } catch (QuorateException failure) {
            if (!Recomputation.blamesDefinition(failure)) {
                throw failure;
            }
            throw failure.withHint(
                    "Add POSTGRES_VALUES %d to keep the database's values, or POSTGRES_VALUES %d to change them anyway."
                            .formatted(from.major(), to.major()));
        }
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

    private DatabaseDescriptor database() {
        return Check.present(session.changes().catalog().database(oid), "it has just been stored");
    }
}
