/// The transactions of ordinary applications, run by concurrent clients on three node processes and on PostgreSQL.
///
/// A *request* is what one client does for one user, in one or a few transactions. *Maintenance* is a backfill or a migration that a
/// further client runs beside the requests.
@NullMarked
package io.quorate.tests.cluster.patterns;

import org.jspecify.annotations.NullMarked;
