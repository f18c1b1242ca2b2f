package io.quorate.region.api;

import io.quorate.tso.api.Timestamp;

/// A row lock as its transaction remembers it.
///
/// @param since no conflicting transaction may have committed on the key after this
public record HeldLock(RowLock mode, Timestamp since) {}
