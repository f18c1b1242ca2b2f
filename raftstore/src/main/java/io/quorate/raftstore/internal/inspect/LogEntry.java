package io.quorate.raftstore.internal.inspect;

import io.quorate.common.bytes.ByteSlice;

/// An entry in a message. It may never be committed.
///
/// @param isCommand whether its data is for the state machine, and no change of the group's members
public record LogEntry(long index, long term, ByteSlice data, boolean isCommand) {
    public LogEntry(long index, long term, ByteSlice data) {
        this(index, term, data, true);
    }
}
