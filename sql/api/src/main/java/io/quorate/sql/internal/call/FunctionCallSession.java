package io.quorate.sql.internal.call;

import io.quorate.sql.api.Prepared;

/// A session that serves the protocol's FunctionCall message.
public interface FunctionCallSession {
    /// A query that has the function's arguments as its parameters, and returns its result. The unnamed statement stays.
    Prepared prepareCall(int functionOid);
}
