package io.quorate.sql.session.runner;

import io.quorate.common.error.QuorateException;

/// Work that [StatementRunner] repeats after a conflict.
interface Attempts<T> {
    T run();

    /// Whether to undo the failed attempt and make another.
    boolean retryAfter(QuorateException error);
}
