package io.quorate.sql.bind.version;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.Objects;

/// The system column that a value was computed from, and the form that it has now.
enum VersionOrigin {
    NONE,
    /// The text of a `tid`, or a text that contains it.
    TID_TEXT,
    /// As [#TID_TEXT], of a [#KEY_ORDER].
    KEY_ORDER_TEXT,
    /// The `ctid` of a table with a primary key, or the rank of a row in that order.
    KEY_ORDER,
    /// The least [#KEY_ORDER] of all rows.
    FIRST_KEY,
    /// The greatest [#KEY_ORDER] of all rows.
    LAST_KEY,
    /// An `xid` that is no `xmin`, also as a text or a number.
    SHORT_ID,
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
            case TID_TEXT, KEY_ORDER_TEXT -> element.kind().isString();
            case KEY_ORDER, FIRST_KEY, LAST_KEY -> isNumber || element.sameTypeAs(SqlType.TID);
            case TID_KEY -> element.sameTypeAs(SqlType.BYTEA);
            case XMIN, SHORT_ID ->
                    isNumber || element.kind().isString() || element.sameTypeAs(SqlType.XID);
            case XMIN_AGE -> isNumber;
        };
    }

    /// Returns the type of an array's elements, and any other type itself.
    static SqlType elementOf(SqlType type) {
        return type.isArray() ? Objects.requireNonNullElse(type.element(), type) : type;
    }

    boolean isTid() {
        return isTidText() || this == TID_KEY;
    }

    boolean isTidText() {
        return this == TID_TEXT || this == KEY_ORDER_TEXT;
    }

    boolean isInKeyOrder() {
        return this == KEY_ORDER || this == KEY_ORDER_TEXT;
    }

    boolean isShortId() {
        return this == XMIN || this == SHORT_ID;
    }

    boolean isXmin() {
        return this == XMIN || this == XMIN_AGE;
    }
}
