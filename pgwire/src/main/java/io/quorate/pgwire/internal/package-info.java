/// Types that this module shares with others, and that no release promises to keep.
@NullMarked
package io.quorate.pgwire.internal;

import org.jspecify.annotations.NullMarked;
