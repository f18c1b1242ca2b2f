package io.quorate.sql.type.cast;

import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;

/// The implicit casts and multirange types that overload resolution sees. A database adds its own to the built-in ones.
public interface TypeRules {
    TypeRules BUILT_IN = new TypeRules() {};

    default boolean isImplicit(SqlType source, SqlType target) {
        return Casts.canCoerce(source, target, CastContext.IMPLICIT);
    }

    default SqlType multirangeOf(SqlType range) {
        return RangeTypes.multirangeOf(range);
    }
}
