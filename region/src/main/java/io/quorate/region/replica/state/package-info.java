/// The state of a store's replicas in the engine: their records, key ranges and snapshots, and their removal
/// after a merge.
@NullMarked
package io.quorate.region.replica.state;

import org.jspecify.annotations.NullMarked;
