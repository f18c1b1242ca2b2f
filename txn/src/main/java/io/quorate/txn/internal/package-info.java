/// Transactions, their statements and their manager, as the SQL engine uses them.
@NullMarked
package io.quorate.txn.internal;

import org.jspecify.annotations.NullMarked;
