/// Makes the oracle's state for a cluster that is recovered after it lost its majority.
@NullMarked
package io.quorate.tso.internal.recovery;

import org.jspecify.annotations.NullMarked;
