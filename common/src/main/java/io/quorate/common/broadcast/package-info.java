/// Calls to many nodes at once.
@NullMarked
package io.quorate.common.broadcast;

import org.jspecify.annotations.NullMarked;
