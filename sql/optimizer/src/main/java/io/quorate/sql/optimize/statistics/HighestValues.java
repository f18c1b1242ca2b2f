package io.quorate.sql.optimize.statistics;

import io.quorate.sql.catalog.TableDescriptor;
import org.jspecify.annotations.Nullable;

/// Tells how far the values of a column have grown beyond its histogram. Thread-safe.
@FunctionalInterface
public interface HighestValues {
    /// Returns a recent highest value of a column of numbers or times, or null if none is known.
    @Nullable Object of(TableDescriptor table, int columnId);
}
