/// The system tables that describe the cluster: databases, settings, sessions, locks and time zones.
@NullMarked
package io.quorate.sql.system.cluster;

import org.jspecify.annotations.NullMarked;
