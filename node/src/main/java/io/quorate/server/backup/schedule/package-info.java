/// Backups that the nodes take on a schedule. They agree through one row on which of them takes the next.
@NullMarked
package io.quorate.server.backup.schedule;

import org.jspecify.annotations.NullMarked;
