/// Calls to many nodes at once, and rounds of calls that many callers share.
@NullMarked
package io.quorate.common.broadcast;

import org.jspecify.annotations.NullMarked;
