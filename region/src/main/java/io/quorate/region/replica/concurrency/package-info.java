/// A leader's in-memory concurrency control: latches, lock wait queues and read timestamps.
@NullMarked
package io.quorate.region.replica.concurrency;

import org.jspecify.annotations.NullMarked;
