package io.quorate.sql.session.forward;

import io.quorate.sql.session.prepared.StatementHandle;
import org.jspecify.annotations.Nullable;

/// A statement with its values.
///
/// @param rowsMax how many rows the client fetches at first; 0 for all
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Invocation(StatementHandle handle, @Nullable Object[] values, int rowsMax) {}
