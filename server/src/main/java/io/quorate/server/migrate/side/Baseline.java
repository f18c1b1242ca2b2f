package io.quorate.server.migrate.side;

import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Short hashes of the names and values that `start` copied. When the sides differ later, it tells which of them has changed.
public record Baseline(Map<String, String> hashes) {
    private static final int HASH_DIGITS = 12;

    /// Stands for a value that changed while it was copied. It equals no hash.
    private static final String UNSTABLE = "?";

    public static Baseline of(Map<String, String> values) {
        Map<String, String> hashes = new HashMap<>();
        values.forEach((name, value) -> hashes.put(hash(name), hash(value)));
        return new Baseline(hashes);
    }

    public static Baseline ofNames(Collection<String> names) {
        Map<String, String> hashes = new HashMap<>();
        names.forEach(name -> hashes.put(hash(name), ""));
        return new Baseline(hashes);
    }

    /// Null if the setting is absent, as in a migration that release 0.4.0 began.
    public static @Nullable Baseline read(
            DatabaseSetting setting, SqlClient cluster, String database) throws SQLException {
        String stored = setting.read(cluster, database);
        if (stored == null) {
            return null;
        }
        return new Baseline(
                Stream.of(stored.split(" ", -1))
                        .filter(entry -> !entry.isEmpty())
                        .collect(
                                Collectors.toMap(
                                        entry -> entry.substring(0, HASH_DIGITS),
                                        entry -> entry.substring(HASH_DIGITS))));
    }

    public void write(DatabaseSetting setting, SqlClient cluster, String database)
            throws SQLException {
        setting.write(
                cluster,
                database,
                hashes.entrySet().stream()
                        .map(entry -> entry.getKey() + entry.getValue())
                        .collect(Collectors.joining(" ")));
    }

    public Baseline withNames(Collection<String> names) {
        Map<String, String> all = new HashMap<>(hashes);
        all.putAll(ofNames(names).hashes);
        return new Baseline(all);
    }

    public boolean has(String name) {
        return hashes.containsKey(hash(name));
    }

    /// @param value null for a name that is absent
    public boolean matches(String name, @Nullable String value) {
        return Objects.equals(hashes.get(hash(name)), value == null ? null : hash(value));
    }

    public boolean isStable(String name) {
        return !UNSTABLE.equals(hashes.get(hash(name)));
    }

    /// Combines two readings. A name on which they disagree matches nothing.
    public Baseline merge(Baseline other) {
        Map<String, String> merged = new HashMap<>();
        other.hashes.keySet().forEach(name -> merged.put(name, UNSTABLE));
        hashes.forEach((name, value) ->
                merged.put(name, value.equals(other.hashes.get(name)) ? value : UNSTABLE));
        return new Baseline(merged);
    }

    private static String hash(String text) {
        return Checksum.of(List.of(text)).substring(0, HASH_DIGITS);
    }
}
