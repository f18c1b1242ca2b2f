package io.quorate.server.migrate;

/// A difference between the definitions or roles of the two sides.
///
/// @param object the name by which it can be accepted
/// @param isTolerable whether the operator seems to have meant it, or it affects neither data nor access
record Difference(String object, String description, boolean isTolerable) {}
