/// What the oracle's Raft group replicates: the timestamp limit, ids, schema leases and the cluster map.
@NullMarked
package io.quorate.tso.meta;

import org.jspecify.annotations.NullMarked;
