/// The change log behind logical replication: how a transaction records its row changes, and how they are read back in
/// commit order. The design is in `docs/internals/change-feed.md`.
@NullMarked
package io.quorate.sql.changelog;

import org.jspecify.annotations.NullMarked;
