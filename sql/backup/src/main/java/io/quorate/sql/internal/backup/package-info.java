/// The calls by which a backup or restore runs as a job of the cluster. See `docs/internals/backup-format.md`.
@NullMarked
package io.quorate.sql.internal.backup;

import org.jspecify.annotations.NullMarked;
