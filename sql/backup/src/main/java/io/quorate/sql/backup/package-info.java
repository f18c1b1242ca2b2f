/// The cluster's side of `quorate backup` and `quorate restore`; see `docs/reference/recovery/backup.md`. Its own state lies under the key
/// prefix `b`, which no backup contains.
@NullMarked
package io.quorate.sql.backup;

import org.jspecify.annotations.NullMarked;
