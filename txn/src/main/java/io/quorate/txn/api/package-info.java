/// The options of transactions, and the interfaces of deadlock detection, loads and garbage collection.
@NullMarked
package io.quorate.txn.api;

import org.jspecify.annotations.NullMarked;
