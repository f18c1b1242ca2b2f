package io.quorate.sql.exec.coprocessor;

import io.quorate.sql.vector.Column;

/// An expression over the current batch of a run. For one thread.
interface Kernel {
    /// Computes the first `count` of `rows`. The answer holds those rows, at their places, until it is
    /// asked for again.
    Column compute(int[] rows, int count);
}
