package io.quorate.sql.session.prepared;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView.PreparedStatement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The prepared statements of a session by their names, whether PREPARE made them or the client's driver.
public final class NamedStatements {
    private final Map<String, Named> all = new HashMap<>();
    private final SessionMemory memory;

    /// @param text what was sent
    /// @param micros when; microseconds since 2000-01-01 UTC
    private record Named(StatementHandle handle, String text, long micros, boolean fromSql) {}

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
        memory.keepNamed(handle, (long) name.length() + text.length(), fromSql);
        all.put(name, new Named(handle, text, micros, fromSql));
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
        new TreeMap<>(all)
                .forEach((name, named) -> {
                    StatementHandle handle = named.handle();
                    listed.add(
                            new PreparedStatement(
                                    name,
                                    named.text(),
                                    named.micros(),
                                    Arrays.stream(handle.parameterTypes())
                                            .asLongStream()
                                            .boxed()
                                            .toList(),
                                    handle.returnsRows()
                                            ? handle.columns().stream()
                                                    .map(column -> (long) column.typeOid())
                                                    .toList()
                                            : null,
                                    named.fromSql(),
                                    handle.choice().genericRuns(),
                                    handle.choice().customRuns()));
                });
        return listed;
    }
}
