/// Generated schedules of concurrent sessions, with PostgreSQL as the oracle.
///
/// [Features] build a [Grammar], from which [Schedules] draws. A [Runner] turns a [Schedule] into a [History], and the
/// [Oracle] searches for a run on PostgreSQL with the same outcome. [Ceilings] bounds the share of schedules that
/// pass in a weaker way, and the [ScheduleShrinker] turns a failure into a [ScheduleScript].
@NullMarked
package io.quorate.tests.sim.schedules;

import org.jspecify.annotations.NullMarked;
