/// What a query has done at the regions of a table: a [io.quorate.sql.plan.Fragment] travels there as bytes and its results
/// travel back, instead of the rows.
///
/// [FragmentPrograms] runs fragments over batches of rows by columns. What is frequent and cheap has
/// kernels of its own ([Kernels]); everything else is computed by the same closures as at the gateway.
/// Whatever goes wrong is not reported but left to the gateway ([FragmentResult#GAVE_UP]): it computes
/// the same rows again in order, and meets the right error first.
@NullMarked
package io.quorate.sql.exec.coprocessor;

import org.jspecify.annotations.NullMarked;
