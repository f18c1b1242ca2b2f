package io.quorate.sql.plan;

import io.quorate.sql.type.SessionFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prunes a partition while a plan runs, by values of subqueries, stable functions or an outer row, or any table by a
/// condition that reads no column. The conditions that it comes from stay in the plan, so an operator may ignore it.
///
/// @param operands over the outer row of a lookup join, else without a row
public record PartitionGuard(List<Scalar> operands, Test test) {
    /// Compares the partition's bounds with the values of the operands.
    public interface Test {
        /// False if no row of the partition can satisfy the conditions.
        boolean admits(@Nullable Object[] values, SessionFormat format);
    }
}
