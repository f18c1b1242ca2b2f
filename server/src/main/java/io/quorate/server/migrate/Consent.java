package io.quorate.server.migrate;

/// The findings that the user has chosen to accept.
///
/// @param skipsRefused whether to go on without the objects that Quorate refuses
/// @param acceptsWiderAccess whether to go on although a role may gain rights
public record Consent(boolean skipsRefused, boolean acceptsWiderAccess) {}
