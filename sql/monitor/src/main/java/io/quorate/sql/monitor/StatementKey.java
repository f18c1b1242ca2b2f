package io.quorate.sql.monitor;

import io.quorate.common.codec.Fixed;

/// What executions are counted by.
///
/// @param user the oid of the role that ran it
/// @param database its oid
public record StatementKey(long user, long database, @Fixed long queryId) {}
