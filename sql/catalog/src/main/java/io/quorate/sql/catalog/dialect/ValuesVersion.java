package io.quorate.sql.catalog.dialect;

import io.quorate.common.check.Check;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The release of PostgreSQL whose results a database computes. Indexes, stored columns and
/// partitions hold such results, so this version changes only together with them, and may differ
/// from the [PostgresVersion].
public enum ValuesVersion {
    V15(15),
    V16(16),
    V17(17),
    V18(18);

    /// That of every database before cluster version 6.
    public static final ValuesVersion DEFAULT = V15;

    /// The name of the option of a database, and of the read-only setting that reports it.
    public static final String OPTION = "postgres_values";

    private final int major;

    ValuesVersion(int major) {
        this.major = major;
    }

    /// Null if no database can have that version.
    public static @Nullable ValuesVersion of(int major) {
        return Stream.of(values()).filter(each -> each.major == major).findAny().orElse(null);
    }

    public int major() {
        return major;
    }

    public boolean has(Difference difference) {
        Check.that(difference.isOfValues(), "%s follows the version of values", difference);
        return major >= difference.since();
    }
}
