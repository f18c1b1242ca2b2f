package io.quorate.sql.exec.replica;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A publisher's change of one row. Values are text, in the order of the publisher's columns.
///
/// @param identity has the values that find the old row; null for an INSERT
/// @param values null for a DELETE
/// @param unchanged the columns whose values an UPDATE keeps, and does not send
public record RowChange(
        @Nullable List<@Nullable SentValue> identity,
        @Nullable List<@Nullable SentValue> values,
        BitSet unchanged) {}
