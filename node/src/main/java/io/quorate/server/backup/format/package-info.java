/// Reads and writes the files of one backup. See `docs/internals/backup-format.md`.
@NullMarked
package io.quorate.server.backup.format;

import org.jspecify.annotations.NullMarked;
