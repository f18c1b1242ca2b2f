/// The lock queues on the oracle's leader.
@NullMarked
package io.quorate.sql.lock.host;

import org.jspecify.annotations.NullMarked;
