/// The cluster's wall time: what a majority of the nodes' clocks show.
@NullMarked
package io.quorate.tso.clock;

import org.jspecify.annotations.NullMarked;
