/// Stores the newest version of each key apart from its history.
///
/// Log entries, Raft snapshots and checksums see WRITE as one map from version keys to records. [VersionEngine] keeps that
/// map in two sections of the family. The *newest section* has one record per user key, without a timestamp in its key:
/// Bloom filters apply to it, and scans meet no old versions. The *history section* has all other records under their version
/// keys. It is cut into [generations][Generation], which garbage collection drops as a whole.
///
/// The layout is local to a store, and independent of regions. These invariants hold in every snapshot of the engine:
///
/// - WRITE is the union of the sections. Where both have a record, `NewestSection.prevailing` chooses.
/// - Each key's newest PUT or DELETE is in the newest section.
/// - A DELETE is always in the history too. Garbage collection finds it there, and an ingested file cannot overwrite it.
///   A PUT therefore needs to know only whether its key has a row.
/// - No version that a DELETE hides is in a later generation than the DELETE.
@NullMarked
package io.quorate.region.layout;

import org.jspecify.annotations.NullMarked;
