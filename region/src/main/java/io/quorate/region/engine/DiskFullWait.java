package io.quorate.region.engine;

import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDBException;

/// Repeats what fails for lack of disk space until it succeeds. A committed entry has to be applied, and a node that stopped
/// instead could not even serve as a gateway. RocksDB resumes by itself within seconds of having room.
final class DiskFullWait {
    private static final long RETRY_NANOS = 100_000_000L;

    private volatile boolean isStopped;

    interface Write {
        void run() throws RocksDBException;
    }

    /// RocksDB refuses such a write before applying any of it.
    void retry(Write write) throws RocksDBException {
        while (true) {
            try {
                write.run();
                return;
            } catch (RocksDBException e) {
                if (!EngineErrors.isDiskFull(e) || isStopped) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /// From now on a full disk is an error.
    void stop() {
        isStopped = true;
    }
}
