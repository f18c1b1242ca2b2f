package io.quorate.sql.session.runner;

import io.quorate.common.codec.Fixed;
import io.quorate.sql.sequence.SequenceCache.Values;
import java.util.List;
import java.util.Map;

/// What a session knows of sequences, as it travels with a forwarded statement.
///
/// @param current the values of `currval` by oid; it may lack some
/// @param lastOid the sequence of `lastval`; 0 for none
/// @param drawn the values that the session is to use next
public record SequenceState(Map<Long, @Fixed Long> current, long lastOid, List<Values> drawn) {
    public static final SequenceState NONE = new SequenceState(Map.of(), 0, List.of());
}
