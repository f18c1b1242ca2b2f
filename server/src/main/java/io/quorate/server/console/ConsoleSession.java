package io.quorate.server.console;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.trace.Step;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.tools.CommandSessions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A SQL session for one request, with the privileges of the logged-in user. Its statements are left out of the
/// statistics, so that an open console does not watch itself.
final class ConsoleSession implements AutoCloseable {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "application_name", "quorate console",
                    "statement_timeout", "10s",
                    "default_transaction_isolation", "read committed",
                    "default_transaction_read_only", "on");

    /// The columns of the history that hold values of rows. The detail of a lock wait's span does too.
    private static final List<String> KEY_COLUMNS = List.of("key", "first_key", "last_key");

    private static final String KEYS_HIDDEN =
            "keys are hidden until a majority confirms the privileges that this node knows";

    private final Session session;
    private boolean hidesKeys;

    private record Browser(InetSocketAddress address, boolean needsMajority)
            implements InternalClient {
        @Override
        public boolean isMonitored() {
            return false;
        }

        /// The session ends with its request anyway.
        @Override
        public void disconnect() {}
    }

    ConsoleSession(QuorateSql engine, Logins.Login login, InetSocketAddress remote) {
        this(engine, login, new Browser(remote, true));
    }

    private ConsoleSession(QuorateSql engine, Logins.Login login, Browser browser) {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.putAll(CommandSessions.SETTINGS);
        session = engine.openForMonitoring(login.user(), login.database(), settings, browser);
    }

    /// Opens a session that reads only the nodes' history, statistics and traces, and so needs no
    /// majority. Without one the privileges may be outdated, so it shows no values of rows.
    ///
    /// @param isConfirmed as [QuorateSql#readRecords] gives it
    static ConsoleSession forRecords(
            QuorateSql engine, Logins.Login login, InetSocketAddress remote, boolean isConfirmed) {
        ConsoleSession opened = new ConsoleSession(engine, login, new Browser(remote, false));
        opened.hidesKeys = !isConfirmed;
        return opened;
    }

    int processId() {
        return session.processId();
    }

    /// The rows by column name.
    ///
    /// @param sql returns only text, integers, doubles and booleans
    /// @param parameters in their text form
    List<Map<String, @Nullable Object>> query(String sql, String... parameters) {
        List<@Nullable ByteSlice> bound = new ArrayList<>();
        for (String parameter : parameters) {
            bound.add(ByteSlice.utf8(parameter));
        }
        return session.attend(() -> {
            List<Map<String, @Nullable Object>> rows = new ArrayList<>();
            try (Portal portal =
                    session.bind(
                            session.prepare(sql, new int[0]), bound, new boolean[bound.size()])) {
                List<ResultColumn> columns = portal.columns();
                session.expectSync();
                portal.execute(0, values -> rows.add(named(columns, values)));
            }
            session.sync();
            if (hidesKeys) {
                rows.forEach(ConsoleSession::hideKeys);
            }
            return rows;
        });
    }

    private static void hideKeys(Map<String, @Nullable Object> row) {
        KEY_COLUMNS.forEach(column -> row.replace(column, null));
        if (Step.LOCK_WAIT.spanName().equals(row.get("name"))) {
            row.replace("detail", KEYS_HIDDEN);
        }
    }

    /// The distinct warnings of the queries so far, such as that a node did not answer.
    List<String> takeWarnings() {
        Stream<String> warnings =
                session.takeNotices().stream()
                        .filter(notice -> notice.severity().equals("WARNING"))
                        .map(Session.Notice::message);
        return Stream.concat(warnings, Stream.ofNullable(hidesKeys ? KEYS_HIDDEN : null))
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        session.close();
    }

    private static Map<String, @Nullable Object> named(
            List<ResultColumn> columns, @Nullable Object[] values) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i++) {
            row.put(columns.get(i).name(), values[i]);
        }
        return row;
    }
}
