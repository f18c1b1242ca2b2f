/// What a root transaction and its leaves send each other, and the receipts of forwarded commits.
@NullMarked
package io.quorate.txn.leaf;

import org.jspecify.annotations.NullMarked;
