package io.quorate.sql.plan;

import java.util.List;

/// Where the rows of a [PlanNode.Given] come from.
public sealed interface RowOrigin {
    /// The task's ranges of a table.
    ///
    /// @param positions of the columns that regions give
    /// @param width of the rows
    record Table(Fragment fragment, List<Integer> positions, int width) implements RowOrigin {}

    /// The output of an earlier stage.
    ///
    /// @param number among the stage's inputs
    /// @param isCopied whether the task reads all of it, and not only its partition
    record Earlier(int number, boolean isCopied) implements RowOrigin {}
}
