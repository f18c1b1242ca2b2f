/// Deadlocks.
@NullMarked
package io.quorate.txn.collect;

import org.jspecify.annotations.NullMarked;
