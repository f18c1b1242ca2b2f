/// The coordinator against real regions over simulated Raft, without SQL, with requests held back or altered.
@NullMarked
package io.quorate.txn.protocol;

import org.jspecify.annotations.NullMarked;
