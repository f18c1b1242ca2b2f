/// The labs of `quorate lab`. Each runs real nodes or a small model in the simulator, injects a failure, prints the
/// events that it observes, and checks the outcome.
@NullMarked
package io.quorate.labs;

import org.jspecify.annotations.NullMarked;
