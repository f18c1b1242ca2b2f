package io.quorate.sql.session.forward;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import java.util.SortedMap;

/// What sessions must have in common to share a delegate.
///
/// @param role the oid of the current role
/// @param hasTemporary whether the session has temporary objects, which may hide shared ones
/// @param settings those that differ from the built-in defaults
public record SessionKey(
        long database, @Fixed long role, boolean hasTemporary, SortedMap<String, String> settings) {
    public static final Codec<SessionKey> CODEC = Codecs.of(SessionKey.class);
}
