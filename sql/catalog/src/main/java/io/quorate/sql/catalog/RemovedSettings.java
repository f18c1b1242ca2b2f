package io.quorate.sql.catalog;

import io.quorate.sql.internal.ClusterDefaults;
import java.util.LinkedHashMap;
import java.util.Map;

/// The settings that earlier releases stored, and that no longer exist. The catalog drops their values
/// as it is read, so no session, dump or restored backup has one.
public final class RemovedSettings {
    private RemovedSettings() {}

    /// @param key a setting's name, or its key among the [ClusterDefaults]
    public static boolean contains(String key) {
        return ClusterDefaults.nameOf(key).equalsIgnoreCase("ddl_read_wait");
    }

    /// Returns a copy of the values without those of removed settings, in the same order.
    public static Map<String, String> dropFrom(Map<String, String> values) {
        Map<String, String> kept = new LinkedHashMap<>(values);
        kept.keySet().removeIf(RemovedSettings::contains);
        return kept;
    }
}
