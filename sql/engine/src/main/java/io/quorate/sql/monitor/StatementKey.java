package io.quorate.sql.monitor;

/// What executions are counted by.
///
/// @param user the oid of the role that ran it
/// @param database its oid
public record StatementKey(long user, long database, long queryId) {}
