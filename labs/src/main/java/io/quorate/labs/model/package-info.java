/// Labs about protocols that Quorate does not use. Each is a *model*: a few small nodes that run the
/// protocol over the simulator's network. A lab chooses the faults, and the nodes produce the outcome.
@NullMarked
package io.quorate.labs.model;

import org.jspecify.annotations.NullMarked;
