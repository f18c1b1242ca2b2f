package io.quorate.sql.catalog.part;

import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The system columns that are derived from a stored row. A statement that names one is bound against descriptors that have it as a
/// hidden column. No stored descriptor does. They are in the order of their releases.
public enum VersionColumn {
    CTID(-1, "ctid", SqlType.TID),
    XMIN(-2, "xmin", SqlType.XID);

    @SuppressWarnings("ImmutableEnumChecker") // Descriptors are immutable.
    private final ColumnDescriptor descriptor;

    VersionColumn(int id, String name, SqlType type) {
        descriptor =
                new ColumnDescriptor(
                                id, name, type, false, null, ColumnDescriptor.Identity.NONE, null)
                        .generated(ColumnDescriptor.Generation.HIDDEN, null);
    }

    /// Null for the id of any other column.
    public static @Nullable VersionColumn withId(int id) {
        return id == CTID.id() ? CTID : id == XMIN.id() ? XMIN : null;
    }

    public ColumnDescriptor descriptor() {
        return descriptor;
    }

    /// PostgreSQL's negative `attnum`.
    public int id() {
        return descriptor.id();
    }
}
