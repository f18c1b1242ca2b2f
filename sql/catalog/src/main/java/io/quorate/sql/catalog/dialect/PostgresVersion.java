package io.quorate.sql.catalog.dialect;

import io.quorate.common.check.Check;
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
        Check.that(!difference.isOfValues(), "%s follows the presented version", difference);
        return major >= difference.since();
    }

    /// The values that a database of this version computes, unless it has kept or chosen others.
    public ValuesVersion ownValues() {
        return Check.present(ValuesVersion.of(major), "each version has values");
    }

    /// The read-only settings that report it.
    public Map<String, String> settings() {
        return Map.of("server_version", major + ".0", "server_version_num", major + "0000");
    }
}
