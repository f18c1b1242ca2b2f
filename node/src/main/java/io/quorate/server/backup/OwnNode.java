package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.BackupWire;
import java.util.function.Supplier;

/// Calls this node directly, without a login or a connection slot. Its callers are platform threads, since they block on
/// the storage. Each call runs on a virtual thread, so that the node schedules it by its priority.
///
/// @param cancellation fails all further calls, with an error after which none is repeated
public record OwnNode(Env env, QuorateSql sql, MemoryPool memory, Cancellation cancellation)
        implements Gateways, Gateways.Connection {
    @Override
    public int count() {
        return 1;
    }

    @Override
    public Gateways.Connection connect(int index) {
        return this;
    }

    @Override
    public ByteSlice call(ByteSlice request) {
        return run(() -> BackupWire.serve(sql.backupService(), request));
    }

    @Override
    public void close() {}

    private <T> T run(Supplier<T> call) {
        if (cancellation.isCancelled()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE, "the node is stopping, or another one has taken over");
        }
        Promise<Supplier<T>> outcome = new Promise<>();
        env.tasks()
                .start(
                        "backup-call",
                        () -> {
                            try {
                                T reply = cancellation.call(env, call);
                                outcome.complete(() -> reply);
                            } catch (RuntimeException | Error thrown) {
                                QuorateException error = InternalErrors.ofStatement(thrown);
                                outcome.complete(() -> {
                                    throw error;
                                });
                            }
                        });
        return outcome.await().get();
    }
}
