/// Views of a region's log, for the labs. No node uses them.
@NullMarked
package io.quorate.region.internal.inspect;

import org.jspecify.annotations.NullMarked;
