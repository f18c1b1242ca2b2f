package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.PageMemory;
import io.quorate.region.api.KeyRange;

/// Runs a program in requests whose results fit a [narrow page][PageMemory]. For one thread.
///
/// A request limits keys, not bytes, so the number of keys follows the size of the last result. A
/// filter or aggregate that returns little soon takes as many keys as usual.
final class NarrowRuns {
    /// The most keys of a request that needs no reservation.
    private static final int UNRESERVED_KEYS_MAX = 32;

    private static final int GROWTH_MAX = 8;

    private final SnapshotReader reader;
    private final PageMemory memory;
    private int nextKeys = UNRESERVED_KEYS_MAX;

    NarrowRuns(SnapshotReader reader, PageMemory memory) {
        this.reader = reader;
        this.memory = memory;
    }

    /// Runs the program over the front of a range. A result that turns out too large is dropped, and
    /// computed again for fewer keys.
    SnapshotReader.Run run(KeyRange range, ByteSlice program) {
        while (true) {
            boolean isReserved =
                    nextKeys > UNRESERVED_KEYS_MAX
                            && memory.tryReserveTransient(ProgramBatches.REQUEST_BYTES);
            int keys = isReserved ? nextKeys : Math.min(nextKeys, UNRESERVED_KEYS_MAX);
            try {
                SnapshotReader.Run run = reader.run(range, program, keys, false);
                int bytes = Math.max(1, run.result().length());
                nextKeys =
                        Math.clamp(
                                (long) keys * PageMemory.NARROW_BYTES / bytes,
                                1,
                                Math.min(GROWTH_MAX * keys, ProgramBatches.KEYS_MAX));
                if (keys == 1 || bytes <= PageMemory.NARROW_BYTES * 3 / 2) {
                    return run;
                }
            } finally {
                if (isReserved) {
                    memory.release(ProgramBatches.REQUEST_BYTES);
                }
            }
            Cancellation.check();
        }
    }
}
