package io.quorate.sql.type;

import org.jspecify.annotations.Nullable;

/// A value with its type, where the type is not known from the place: a field of a record.
///
/// @param name null in records that were made of values only
public record TypedDatum(@Nullable String name, SqlType type, @Nullable Object value) {
    public TypedDatum(SqlType type, @Nullable Object value) {
        this(null, type, value);
    }

    /// Returns the value. A [LazyValue] is read now.
    @Override
    public @Nullable Object value() {
        return LazyValue.resolve(value);
    }

    /// Returns the value, or the [LazyValue] that stands for it.
    public @Nullable Object unresolved() {
        return value;
    }
}
