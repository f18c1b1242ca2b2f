package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.backup.JobControlWire;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One thread's connection to the cluster. After a failure that may pass it repeats the call on the next node.
final class ClusterLink implements AutoCloseable {
    private static final long PATIENCE_NANOS = 120_000_000_000L;
    private static final long PAUSE_NANOS = 250_000_000L;

    private static final Set<ErrorCode> PASSING =
            Set.of(
                    ErrorCode.CONNECTION_FAILURE,
                    ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                    ErrorCode.CANNOT_CONNECT_NOW,
                    ErrorCode.ADMIN_SHUTDOWN,
                    ErrorCode.SERIALIZATION_FAILURE,
                    ErrorCode.NEWER_ROW,
                    ErrorCode.DEADLOCK_DETECTED,
                    ErrorCode.LOCK_NOT_AVAILABLE,
                    ErrorCode.TOO_MANY_CONNECTIONS,
                    ErrorCode.OUT_OF_MEMORY,
                    ErrorCode.QUERY_CANCELED);

    private final JobContext context;
    private final BooleanSupplier isAbandoned;
    private int gateway;
    private boolean repeats = true;
    private Gateways.@Nullable Connection connection;

    /// @param gateway the node to try first
    /// @param isAbandoned whether the job has failed elsewhere, so that no further call is made
    ClusterLink(JobContext context, int gateway, BooleanSupplier isAbandoned) {
        this.context = context;
        this.gateway = gateway;
        this.isAbandoned = isAbandoned;
    }

    /// Tries each node once, so that a wrong address fails at once. If a node answers that it cannot serve now,
    /// the address is right, and the first call retries like any other.
    static ClusterLink open(JobContext context) {
        for (int gateway = 0; ; gateway++) {
            ClusterLink link = new ClusterLink(context, gateway, () -> false);
            try {
                link.connection = context.gateways().connect(gateway);
                return link;
            } catch (QuorateException failure) {
                if (!PASSING.contains(failure.code())) {
                    throw failure;
                }
                if (failure.code() != ErrorCode.CONNECTION_FAILURE) {
                    link.gateway++;
                    return link;
                }
                if (gateway == context.gateways().count() - 1) {
                    throw failure;
                }
            }
        }
    }

    BackupService service() {
        return new BackupWire(this::call);
    }

    JobControl control() {
        return new JobControlWire(service()::controlJob);
    }

    /// From now on, each call is tried once.
    void stopRepeating() {
        repeats = false;
    }

    private ByteSlice call(ByteSlice request) {
        long began = context.clock().nanos();
        for (int failures = 1; ; failures++) {
            if (isAbandoned.getAsBoolean()) {
                throw new QuorateException(ErrorCode.QUERY_CANCELED, "the job has ended");
            }
            try {
                if (connection == null) {
                    connection = context.gateways().connect(gateway % context.gateways().count());
                }
                return connection.call(request);
            } catch (QuorateException failure) {
                if (!PASSING.contains(failure.code())
                        || !repeats
                        || context.clock().nanos() - began > PATIENCE_NANOS) {
                    throw failure;
                }
                close();
                gateway++;
                if (failures % context.gateways().count() == 0) {
                    context.tasks().sleepNanos(PAUSE_NANOS);
                }
            }
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
