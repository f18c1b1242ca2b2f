package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;

/// What sessions must have in common to share a delegate.
///
/// @param role the oid of the current role
/// @param hasTemporary whether the session has temporary objects, which may hide shared ones
/// @param settings those that differ from the built-in defaults
public record SessionKey(
        long database, long role, boolean hasTemporary, SortedMap<String, String> settings) {
    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putVarLong(database);
        out.putLong(role);
        out.putBoolean(hasTemporary);
        out.putVarInt(settings.size());
        settings.forEach((name, value) -> {
            out.putString(name);
            out.putString(value);
        });
        return out.toSlice();
    }

    public static SessionKey decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        SessionKey key =
                new SessionKey(in.getVarLong(), in.getLong(), in.getBoolean(), new TreeMap<>());
        for (int left = in.getCount(); left > 0; left--) {
            key.settings().put(in.getString(), in.getString());
        }
        in.expectEnd();
        return key;
    }
}
