package io.quorate.sql.nested;

import io.quorate.sql.algebra.OutputColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a statement, between which others may run.
public interface BodyRows extends AutoCloseable {
    List<OutputColumn> columns();

    /// Null after the last.
    @Nullable Object @Nullable [] next();

    @Override
    void close();
}
