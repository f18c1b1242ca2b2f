/// Tests of the schedules of cron jobs.
@NullMarked
package io.quorate.sql.session.cron;

import org.jspecify.annotations.NullMarked;
