package io.quorate.sql.plan;

import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;

/// How the rows of a table's next version are computed from the existing ones.
///
/// @param columns over the old row; `generated` and `checks` are over the new one
public record ConversionPlan(
        TableDescriptor after,
        List<Scalar> columns,
        List<PlanNode.GeneratedColumn> generated,
        List<PlanNode.NamedCheck> checks) {}
