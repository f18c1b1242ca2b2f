package io.quorate.sql;

import org.jspecify.annotations.Nullable;

/// Reads and writes the cluster's stored settings without the checks of ALTER SYSTEM, to make the
/// catalogs that earlier releases could have.
public final class UncheckedSettings {
    private UncheckedSettings() {}

    public static void put(QuorateSql engine, String name, String value) {
        engine.utilities()
                .schemas()
                .inBackground(
                        publisher -> publisher.publish(change -> change.putSetting(name, value)));
    }

    public static @Nullable String get(QuorateSql engine, String name) {
        return engine.utilities().schemas().catalog().settings().get(name);
    }
}
