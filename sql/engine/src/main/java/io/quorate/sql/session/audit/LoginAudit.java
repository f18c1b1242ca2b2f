package io.quorate.sql.session.audit;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.internal.LogText;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.session.setting.LogSettings;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes logins to the audit log. Thread-safe.
public record LoginAudit(LogSettings settings, Supplier<Catalog> catalog) implements LoginLog {
    private static final Logger log = LoggerFactory.getLogger("io.quorate.audit");

    @Override
    public void accepted(Attempt attempt, int processId) {
        if (settings.logsLogins()) {
            log.info(
                    "login outcome={} pid={} via={} remote={} user={} database={}",
                    "accepted",
                    processId,
                    attempt.via(),
                    address(attempt.remote()),
                    new LogText(attempt.user()),
                    new LogText(attempt.database()));
        }
    }

    /// Leaves out names that do not exist, since people type passwords into the wrong field.
    @Override
    public void refused(Attempt attempt, ErrorCode reason) {
        if (settings.logsLogins()) {
            Catalog known = catalog.get();
            boolean isRole =
                    RoleDirectory.find(known.schema(Catalog.SHARED), attempt.user()) != null;
            boolean isDatabase = known.database(attempt.database()) != null;
            log.info(
                    "login outcome={} sqlstate={} via={} remote={} user={} database={}",
                    "refused",
                    reason.sqlState(),
                    attempt.via(),
                    address(attempt.remote()),
                    new LogText(isRole ? attempt.user() : ""),
                    new LogText(isDatabase ? attempt.database() : ""));
        }
    }

    static String address(@Nullable InetSocketAddress remote) {
        if (remote == null) {
            return "local";
        }
        String host = remote.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + remote.getPort();
    }
}
