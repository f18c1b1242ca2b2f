/// Tests of what a transaction records of its reads.
@NullMarked
package io.quorate.txn.read;

import org.jspecify.annotations.NullMarked;
