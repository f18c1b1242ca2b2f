package io.quorate.sql.exec.distributed;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A step of a query that its tasks can do without looking at each other's rows.
///
/// @param plan over one part of each input, or over part of a table: its leaves are [PlanNode.Given] with a
///     [io.quorate.sql.plan.RowOrigin]; or what the gateway carries out by itself
/// @param origin the step of the whole plan whose rows it gives, or some of them; null where these are not yet whole groups
/// @param table the rows that are read; null where there are inputs
/// @param tableRows how many of them are estimated to pass the scan's filter
/// @param keys over the rows of the plan: rows with equal ones are in the same part of the output
/// @param keyTypes by which the keys are compared
/// @param isAlone whether one task has to see all rows
/// @param isGateways whether the gateway carries it out by itself
record Stage(
        PlanNode plan,
        @Nullable PlanNode origin,
        List<Source> inputs,
        @Nullable KeyRange table,
        double tableRows,
        List<Scalar> keys,
        List<SqlType> keyTypes,
        boolean isAlone,
        boolean isGateways) {

    /// What earlier stages left: one, or one for each input of a UNION ALL.
    ///
    /// @param stages their numbers
    /// @param isCopied whether each task reads all of it, and not only its part
    record Source(List<Integer> stages, boolean isCopied) {}
}
