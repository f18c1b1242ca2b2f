package io.quorate.sql.plan;

import io.quorate.sql.algebra.BoundStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts the runs of a plan into classes by the values of their parameters. The runs of a class share a better plan.
/// Thread-safe.
public interface ValueDependence {
    /// Comparable by `equals`; null if the plan itself serves.
    @Nullable List<?> classOf(@Nullable Object[] values);

    /// The statement to plan for all runs in the class of this one.
    BoundStatement statementFor(@Nullable Object[] values);
}
