package io.quorate.raftstore.internal.inspect;

import io.quorate.common.bytes.ByteSlice;

/// An entry in a message. It may never be committed.
public record LogEntry(long index, long term, ByteSlice data) {}
