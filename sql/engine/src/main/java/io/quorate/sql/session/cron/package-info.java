/// The extension `pg_cron`: its functions, and the running of its jobs. A *job* here is a row of
/// `cron.job`, and a *run* is one execution of its command. A *claim* is the job's row in
/// `cron.job_claim`, which says up to which second the job's times are used up.
@NullMarked
package io.quorate.sql.session.cron;

import org.jspecify.annotations.NullMarked;
