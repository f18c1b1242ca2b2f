/// The scheduler of a server's virtual threads, which also polls its sockets. Start with
/// [io.quorate.common.env.scheduler.Scheduler].
@NullMarked
package io.quorate.common.env.scheduler;

import org.jspecify.annotations.NullMarked;
