package io.quorate.sql.backfill;

import io.quorate.common.env.NodeId;

/// Names a sorted run in the [RunStore] of a node.
record RunAddress(NodeId node, long id) {}
