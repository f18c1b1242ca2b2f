/// Backups that the nodes take on a schedule. They agree through a row for each duty on which of them does it next.
@NullMarked
package io.quorate.server.backup.schedule;

import org.jspecify.annotations.NullMarked;
