package io.quorate.sql.session.service;

import io.quorate.common.error.QuorateException;
import io.quorate.common.version.Migration;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.ddl.DefinitionUpgrade;
import io.quorate.sql.ddl.schema.SchemaManager;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Initializes a new catalog, or runs ADMIN UPGRADE CATALOG with default settings, before a node
/// serves its first session.
/// Concurrent runs, here or on other nodes, are serialized like any schema change, and the later
/// ones find nothing to do.
public final class CatalogUpgrade {
    private static final Logger log = LoggerFactory.getLogger(CatalogUpgrade.class);

    private volatile boolean done;

    /// If the statement fails, unbound definitions go on working as before, and the next connection tries again.
    ///
    /// @param sessions opens a session of the first database, the only one that can have unbound
    ///     definitions, with default settings
    public void runOnce(SchemaManager schemas, Supplier<Session> sessions) {
        if (done) {
            return;
        }
        schemas.initializeCatalog();
        if (!DefinitionUpgrade.isNeeded(schemas.catalog().schema(DatabaseDescriptor.FIRST_OID))) {
            done = true;
            return;
        }
        try (Session session = sessions.get()) {
            for (Session.Notice notice : session.attend(() -> upgrade(session))) {
                log.warn("catalog upgrade: {}", notice.message());
            }
            done = true;
        } catch (QuorateException error) {
            log.warn("migration failed and will be retried step={}", Migration.DEFINITIONS, error);
        }
    }

    private static List<Session.Notice> upgrade(Session session) {
        Prepared statement =
                session.prepare(session.parseScript("ADMIN UPGRADE CATALOG").getFirst());
        try (Portal portal = session.bind(statement, List.of(), new boolean[0])) {
            portal.execute(0, _ -> {});
        }
        session.sync();
        return session.takeNotices();
    }
}
