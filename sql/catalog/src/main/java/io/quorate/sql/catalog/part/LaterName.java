package io.quorate.sql.catalog.part;

/// Records that a user's object took its name when a built-in had that name already. An object
/// without such a record is older than every built-in of its name.
///
/// @param object the oid of the routine, operator, type or relation
/// @param version the newest cluster version of the release under which the object took the name
/// @param isPolyfill whether the routine then belonged to the database's owner, and the database
///     presented itself as PostgreSQL 15. It also counts as older than the functions that 15 lacks
public record LaterName(long object, int version, boolean isPolyfill) {}
