/// The keys of encrypted backups, and the cipher of one backup. See `docs/internals/backup-format.md`.
@NullMarked
package io.quorate.server.backup.encryption;

import org.jspecify.annotations.NullMarked;
