/// Utilities that several modules share, and that are no public API.
@NullMarked
package io.quorate.common.internal;

import org.jspecify.annotations.NullMarked;
