package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// A row as a table stores it, before a statement updates or deletes it.

@SuppressWarnings("ArrayRecordComponent") // Rows are not compared.
public record StoredRow(ByteSlice key, @Nullable Object[] values) {}
