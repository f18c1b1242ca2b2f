package io.quorate.sql.session.prepared;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView.PreparedStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The prepared statements of a session by their names, whether PREPARE made them or the client's driver.
public final class NamedStatements {
    private final Map<String, Named> all = new TreeMap<>();
    private final SessionMemory memory;

    /// @param text what was sent
    /// @param micros when; microseconds since 2000-01-01 UTC
    /// @param domains see [#domainsOf]
    private record Named(
            StatementHandle handle,
            String text,
            long micros,
            boolean fromSql,
            List<Long> domains) {}

    public NamedStatements(SessionMemory memory) {
        this.memory = memory;
    }

    /// Throws 42P05 where there is one.
    public void requireFree(String name) {
        if (all.containsKey(name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_PREPARED_STATEMENT,
                    "prepared statement \"" + name + "\" already exists");
        }
    }

    public void add(
            String name, StatementHandle handle, String text, long micros, boolean fromSql) {
        add(name, new Named(handle, text, micros, fromSql, List.of()));
    }

    /// For PREPARE.
    public void add(
            String name, StatementHandle handle, String text, long micros, List<Long> domains) {
        add(name, new Named(handle, text, micros, true, domains));
    }

    private void add(String name, Named named) {
        memory.keepNamed(
                named.handle(), (long) name.length() + named.text().length(), named.fromSql());
        all.put(name, named);
    }

    /// For each parameter type that PREPARE named: the oid of a domain or of an array of one, or 0.
    public List<Long> domainsOf(String name) {
        Named named = all.get(name);
        return named == null ? List.of() : named.domains();
    }

    public @Nullable StatementHandle find(String name) {
        Named named = all.get(name);
        return named == null ? null : named.handle();
    }

    /// Throws 26000 where there is none.
    public StatementHandle require(String name) {
        StatementHandle handle = find(name);
        if (handle == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_SQL_STATEMENT_NAME,
                    "prepared statement \"" + name + "\" does not exist");
        }
        return handle;
    }

    public void remove(String name) {
        Named gone = all.remove(name);
        if (gone != null) {
            memory.forget(gone.handle());
        }
    }

    public void clear() {
        all.values().forEach(named -> memory.forget(named.handle()));
        all.clear();
    }

    /// For `pg_prepared_statements`.
    public List<PreparedStatement> listed() {
        List<PreparedStatement> listed = new ArrayList<>();
        all.forEach((name, named) -> {
            StatementHandle handle = named.handle();
            listed.add(
                    new PreparedStatement(
                            name,
                            named.text(),
                            named.micros(),
                            handle.parameters(),
                            named.fromSql(),
                            handle.choice().genericRuns(),
                            handle.choice().customRuns()));
        });
        return listed;
    }
}
