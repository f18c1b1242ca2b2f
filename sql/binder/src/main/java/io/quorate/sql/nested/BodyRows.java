package io.quorate.sql.nested;

import io.quorate.sql.algebra.OutputColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a statement, between which others may run.
public interface BodyRows extends AutoCloseable {
    List<OutputColumn> columns();

    /// Null after the last.
    @Nullable Object @Nullable [] next();

    /// Whether reading rows early changes nothing: it locks no row, calls no volatile function and moves no cursor. An error that
    /// [#next] has thrown is thrown again by its next call.
    boolean canReadAhead();

    @Override
    void close();
}
