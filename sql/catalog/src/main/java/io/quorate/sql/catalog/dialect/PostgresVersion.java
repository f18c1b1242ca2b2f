package io.quorate.sql.catalog.dialect;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The release of PostgreSQL that a database presents itself as.
public enum PostgresVersion {
    V15(15),
    V18(18);

    public static final PostgresVersion DEFAULT = V15;

    private final int major;

    PostgresVersion(int major) {
        this.major = major;
    }

    /// Null if no database can have that version.
    public static @Nullable PostgresVersion of(int major) {
        return Stream.of(values()).filter(each -> each.major == major).findAny().orElse(null);
    }

    public int major() {
        return major;
    }

    public boolean has(Difference difference) {
        return major >= difference.since();
    }

    /// The read-only settings that report it.
    public Map<String, String> settings() {
        return Map.of("server_version", major + ".0", "server_version_num", major + "0000");
    }
}
