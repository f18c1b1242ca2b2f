/// Ensures that one data directory acts as each node.
///
/// A *claim* is the oracle's record that a directory holds a node. A directory is *superseded* once
/// another has claimed its node. It lacks what the other has acknowledged, so its vote could lose
/// commits, and peers refuse its connections. See `docs/internals/cluster.md`.
@NullMarked
package io.quorate.tso.internal.directory;

import org.jspecify.annotations.NullMarked;
