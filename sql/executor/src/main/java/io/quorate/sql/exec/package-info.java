/// Runs plans. A [CompiledPlan] is a physical plan with its expressions compiled to closures. It is
/// immutable and may be run by many sessions at once; each run is an [Execution].
///
/// [Operators] creates an operator for each plan node. The operators are in the subpackages, by kind;
/// `runtime` has what they share.
@NullMarked
package io.quorate.sql.exec;

import org.jspecify.annotations.NullMarked;
