/// Types that other modules share with the oracle. They are no public API.
@NullMarked
package io.quorate.tso.internal;

import org.jspecify.annotations.NullMarked;
