/// The KEY SHARE locks on rows of reference tables, which each node grants to its own transactions.
@NullMarked
package io.quorate.sql.lock.share;

import org.jspecify.annotations.NullMarked;
