/// What all operators share. An [Operator] is a cursor that lives for one run: `open`, `next` until
/// null, `close`. An [Evaluator] is a compiled expression.
///
/// A [Run] is one execution of a plan. A [Frame] is one invocation of the plan or of a subplan in it:
/// it holds the arguments of a correlated subquery and what was computed once for this invocation.
@NullMarked
package io.quorate.sql.exec.runtime;

import org.jspecify.annotations.NullMarked;
