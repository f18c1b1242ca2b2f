/// Types that other modules use, and that are not promised to programs.
@NullMarked
package io.quorate.txn.internal;

import org.jspecify.annotations.NullMarked;
