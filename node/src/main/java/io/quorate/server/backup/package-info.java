/// The client side of `quorate backup` and `quorate restore`: the backup directory, its files, and the parallel jobs that
/// move their contents through a [io.quorate.sql.api.BackupService]. See `docs/reference/recovery/backup.md`.
@NullMarked
package io.quorate.server.backup;

import org.jspecify.annotations.NullMarked;
