package io.quorate.sql.ddl;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A query with AS OF SYSTEM TIME inside a DDL statement.
public interface PastQuery extends AutoCloseable {
    /// The database at that time.
    Schema schema();

    /// Throws unless the session's role may run the query. Call it before the statement creates anything.
    List<OutputColumn> columns();

    /// Null after the last row.
    @Nullable Object @Nullable [] next();

    @Override
    void close();
}
