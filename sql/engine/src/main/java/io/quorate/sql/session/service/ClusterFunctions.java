package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.TransactionManager;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers the SQL functions that ask about this node or the cluster, and need no session.
///
/// @param startMicros the timestamp at which this node started
public record ClusterFunctions(
        Env env,
        ClusterMeta meta,
        RegionClient regions,
        TransactionManager transactions,
        ClusterLocks locks,
        ChangeLog changeLog,
        StatementMonitor monitor,
        TemporaryFiles files,
        long startMicros) {
    /// Returns the number by which clients tell this cluster from others.
    public long systemIdentifier() {
        return meta.membership().map().id() & Long.MAX_VALUE;
    }

    /// There is no control file, so only the identifier has a value.
    public List<TypedDatum> controlSystem() {
        return List.of(
                new TypedDatum("pg_control_version", SqlType.INT4, null),
                new TypedDatum("catalog_version_no", SqlType.INT4, null),
                new TypedDatum("system_identifier", SqlType.INT8, systemIdentifier()),
                new TypedDatum("pg_control_last_modified", SqlType.TIMESTAMPTZ, null));
    }

    /// The files to which this node's queries have spilled. As in PostgreSQL, both tablespaces have the same.
    public Iterator<List<TypedDatum>> temporaryFiles(
            Principal caller, @Nullable Object[] arguments) {
        if (!caller.hasPrivilegesOf(RoleDirectory.MONITOR)) {
            throw Principal.refusal("permission denied for function pg_ls_tmpdir");
        }
        if (arguments.length > 0
                && arguments[0] instanceof Long oid
                && oid != Oids.DEFAULT_TABLESPACE
                && oid != Oids.GLOBAL_TABLESPACE) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "tablespace with OID " + oid + " does not exist");
        }
        return files.sizes().entrySet().stream()
                .map(file ->
                        List.of(
                                new TypedDatum("name", SqlType.TEXT, file.getKey()),
                                new TypedDatum("size", SqlType.INT8, file.getValue()),
                                new TypedDatum("modification", SqlType.TIMESTAMPTZ, null)))
                .iterator();
    }

    /// What became of a transaction whose commit ended in 08007.
    public String outcomeOf(String token) {
        return switch (transactions.outcome(token, locks::isRunning)) {
            case COMMITTED -> "committed";
            case ABORTED -> "aborted";
            case IN_PROGRESS -> "in progress";
        };
    }
}
