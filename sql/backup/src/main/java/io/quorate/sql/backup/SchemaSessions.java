package io.quorate.sql.backup;

import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.schema.DdlSession;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// Runs schema changes as the first superuser, each in a session and a transaction of its own.
public interface SchemaSessions {
    /// Returns the notices of the change.
    ///
    /// @param database chooses the session's from the newest catalog
    /// @param commits false rolls the change back
    List<Session.Notice> run(
            ToLongFunction<Catalog> database, boolean commits, Consumer<DdlSession> change);
}
