/// The commands and options for backups, backup schedules and restores.
@NullMarked
package io.quorate.server.cli.backup;

import org.jspecify.annotations.NullMarked;
