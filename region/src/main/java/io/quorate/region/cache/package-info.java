/// A replica's caches, which [ReplicaCache] keeps consistent with the engine.
///
/// The column cache holds what coprocessor programs decoded from ranges of rows, within the store's [ColumnCache]. The row
/// cache holds keys that were read alone ([RowCache]) or in short scans ([CachedSpans]).
///
/// A [CachedRange] is valid until anything is written inside it, locks included. It serves reads at or after its newest
/// version.
@NullMarked
package io.quorate.region.cache;

import org.jspecify.annotations.NullMarked;
