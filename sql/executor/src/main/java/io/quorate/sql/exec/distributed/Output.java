package io.quorate.sql.exec.distributed;

import io.quorate.common.env.NodeId;

/// What a task left, and where.
record Output(TaskId task, NodeId node) {}
