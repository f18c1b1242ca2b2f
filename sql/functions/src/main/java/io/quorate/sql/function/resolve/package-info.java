/// Decides which built-in routine a call means, by PostgreSQL's rules.
///
/// [Functions] and [Operators] take a name and the types of the arguments (unknown for untyped
/// literals) and return the routine, the types to which the arguments must be coerced and the type of
/// the result. [CommonType] does the same for CASE, COALESCE, UNION, VALUES and arrays.
///
/// The signatures, with PostgreSQL's OIDs, are data in this package's resources: `functions.tsv`,
/// `operators.tsv`, `aggregates.tsv` and others. Each row names an implementation that [Builtins]
/// registers.
@NullMarked
package io.quorate.sql.function.resolve;

import org.jspecify.annotations.NullMarked;
