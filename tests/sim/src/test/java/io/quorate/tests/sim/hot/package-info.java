/// Many SQL clients on a few rows, under faults that are aimed at their pending commits.
///
/// A run consists of *rounds*. In each, all clients start together, and one fault begins once
/// commits are under way. A *claim* is what a client may conclude from a reply. All claims are
/// checked against the final rows.
@NullMarked
package io.quorate.tests.sim.hot;

import org.jspecify.annotations.NullMarked;
