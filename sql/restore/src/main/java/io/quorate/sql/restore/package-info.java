/// Brings tables and databases back into a live catalog, from the cluster's own past (FLASHBACK TABLE) or from a backup.
/// Each is one schema change: the rows lie under key prefixes that no schema names until it commits.
@NullMarked
package io.quorate.sql.restore;

import org.jspecify.annotations.NullMarked;
