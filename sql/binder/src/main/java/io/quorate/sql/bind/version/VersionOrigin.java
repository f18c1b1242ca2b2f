package io.quorate.sql.bind.version;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.Objects;

/// The system column that a value was computed from, and the form that it has now.
enum VersionOrigin {
    NONE,
    /// The text of a `tid`, or a text that contains it.
    TID_TEXT,
    /// A `tid` that was cast to `bytea`.
    TID_KEY,
    /// The `xmin` of a table's row, also as a text or a number.
    XMIN,
    /// The `age` of the `xmin` of a table's row.
    XMIN_AGE;

    /// Whether a value of this type, or an array of such values, can have this origin.
    boolean fits(SqlType type) {
        SqlType element = elementOf(type);
        boolean isNumber = element.category() == TypeCategory.NUMERIC;
        return switch (this) {
            case NONE -> false;
            case TID_TEXT -> element.kind().isString();
            case TID_KEY -> element.sameTypeAs(SqlType.BYTEA);
            case XMIN -> isNumber || element.kind().isString() || element.sameTypeAs(SqlType.XID);
            case XMIN_AGE -> isNumber;
        };
    }

    /// Returns the type of an array's elements, and any other type itself.
    static SqlType elementOf(SqlType type) {
        return type.isArray() ? Objects.requireNonNullElse(type.element(), type) : type;
    }

    boolean isTid() {
        return this == TID_TEXT || this == TID_KEY;
    }

    boolean isXmin() {
        return this == XMIN || this == XMIN_AGE;
    }
}
