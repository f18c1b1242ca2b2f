/// What a function, an operator or an aggregate is: its signature, its volatility, and its
/// [Implementation] or [Accumulator].
///
/// The built-in implementations are in a subpackage per family. `resolve` decides which routine a call
/// means. What a function takes from its session comes through a [CallContext]; there is no static
/// state.
@NullMarked
package io.quorate.sql.function;

import org.jspecify.annotations.NullMarked;
