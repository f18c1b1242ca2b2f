package io.quorate.server.migrate.side;

import io.quorate.common.env.Tasks;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Work on one side that runs while the caller works on the other.
public final class Background<T> {
    private final FutureTask<T> result;

    public Background(Tasks tasks, Callable<T> work) {
        result = new FutureTask<>(work);
        tasks.start("migrate-background", result);
    }

    public T await() throws SQLException, InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            if (cause instanceof SQLException error) {
                throw error;
            }
            throw new IllegalStateException(cause.getMessage(), cause);
        }
    }
}
