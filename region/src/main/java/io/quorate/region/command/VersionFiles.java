package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.tso.api.Timestamp;

/// The first versions of new keys, as files of the engine's [SstFormat].
///
/// @param bytes of their keys and values before compression
/// @param values for DEFAULT; empty if all values are short
/// @param records for WRITE
public record VersionFiles(Timestamp commit, long bytes, ByteSlice values, ByteSlice records) {
    /// Values go first, so that no record is ever without its value. Doing it again changes nothing.
    public void ingestInto(SstFormat engine) {
        if (!values.isEmpty()) {
            engine.ingest(Family.DEFAULT, values);
        }
        engine.ingest(Family.WRITE, records);
    }
}
