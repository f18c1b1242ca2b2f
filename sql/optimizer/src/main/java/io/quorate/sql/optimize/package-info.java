/// Turns bound statements into physical plans. [Planner] is the entry point, and only this package and its
/// subpackages use Apache Calcite.
///
/// A query passes through `normalize`, and then either [FastPath] or Calcite: `rel` translates it, `rewrite`
/// runs the Hep phases, and `search` runs Volcano over the operators of `physical`, with the estimates of
/// `metadata` and the costs of `cost`. `distribute` moves parts of the chosen plan to regions and other nodes.
@NullMarked
package io.quorate.sql.optimize;

import org.jspecify.annotations.NullMarked;
