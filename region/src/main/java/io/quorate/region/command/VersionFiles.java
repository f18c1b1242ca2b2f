package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The first versions of new keys, or the locks of any keys, as files of the engine's [SstFormat]. A family without keys has an empty
/// one.
///
/// @param commit of the versions; zero if there are none
/// @param bytes of their keys and values before compression
/// @param values for DEFAULT
/// @param records for WRITE
/// @param locks for LOCK: those that are set or removed
/// @param sectionKeys the user keys of `records` if that file is for the newest section; null if it has version keys
public record VersionFiles(
        Timestamp commit,
        long bytes,
        ByteSlice values,
        ByteSlice records,
        ByteSlice locks,
        @Nullable KeyRange sectionKeys) {
    /// Readers and crashes see the files one by one. In this order no lock or record is ever without its value, and no lock
    /// is gone before its version is there. Doing it again changes nothing.
    ///
    /// @param afterEach drops what is cached of the state before a file
    public void ingestInto(VersionEngine engine, KeyRange region, Runnable afterEach) {
        ingest(engine, Family.DEFAULT, values, afterEach);
        if (sectionKeys == null && !records.isEmpty()) {
            engine.ingestUnconverted(records, region);
            afterEach.run();
        } else {
            ingest(engine, Family.WRITE, records, afterEach);
        }
        ingest(engine, Family.LOCK, locks, afterEach);
    }

    private static void ingest(
            VersionEngine engine, Family family, ByteSlice file, Runnable after) {
        if (!file.isEmpty()) {
            engine.ingest(family, file);
            after.run();
        }
    }
}
