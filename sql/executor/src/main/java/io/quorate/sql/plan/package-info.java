/// The physical plan, as immutable data: the optimizer's output and the executor's input. It depends on
/// neither.
///
/// A [PhysicalPlan] is a tree of [PlanNode] records whose expressions are [Scalar]s. A [Fragment] is
/// the part of a plan that is pushed down to regions.
@NullMarked
package io.quorate.sql.plan;

import org.jspecify.annotations.NullMarked;
