package io.quorate.sql.exec.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.RowTextReader;

/// The text of a value, as a range of the publisher's message that has it.
public record SentValue(Message message, int from, int to) {
    /// A message of `pgoutput`, in memory or in a temporary file.
    public interface Message {
        /// Returns the bytes from a position on: at least one, and perhaps not all.
        ByteSlice from(int position);
    }

    Object read(SqlType type, RowTextReader reader) {
        for (int at = from; at < to; ) {
            ByteSlice rest = message.from(at);
            int length = Math.min(rest.length(), to - at);
            reader.add(type, rest.slice(0, length));
            at += length;
        }
        return reader.finish(type);
    }
}
