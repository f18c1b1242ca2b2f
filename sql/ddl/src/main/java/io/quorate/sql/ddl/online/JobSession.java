package io.quorate.sql.ddl.online;

import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session outside a transaction block, which can run a statement as several transactions.
public interface JobSession extends DdlSession {
    /// Runs a step as a DDL statement and commits it; rolls it back if it throws.
    <T> T commitStep(Supplier<T> step);

    SchemaPublisher publisher();

    /// Shows how far an index build has come; null when it is over.
    void progress(@Nullable IndexProgress progress);
}
