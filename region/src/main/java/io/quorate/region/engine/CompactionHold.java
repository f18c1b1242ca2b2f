package io.quorate.region.engine;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pauses RocksDB's automatic compactions in the column families that the free space could not hold
/// a second time.
///
/// A compaction keeps its input until it has written all its output. One that fills the disk fails
/// the flushes beside it. RocksDB then refuses all writes, also the deletions that would make room.
/// The compactions of [SpaceReclaimer] go on, since they free space.
final class CompactionHold {
    private static final Logger log = LoggerFactory.getLogger(CompactionHold.class);

    /// Several families may compact at once, beside a flush.
    private static final int ROOM_SHARE = 4;

    private final RocksDB db;

    /// The ids of the paused families. One thread changes it.
    private final Set<Integer> paused = ConcurrentHashMap.newKeySet();

    CompactionHold(RocksDB db) {
        this.db = db;
    }

    /// Pauses the families that are too large for the room, and resumes the others.
    void adjust(List<OpenFamily> families, long roomBytes) throws RocksDBException {
        for (OpenFamily family : families) {
            boolean pauses =
                    roomBytes != Long.MAX_VALUE
                            && db.getLongProperty(family.handle(), "rocksdb.live-sst-files-size")
                                    > roomBytes / ROOM_SHARE;
            if (pauses ? paused.add(family.id()) : paused.remove(family.id())) {
                setPaused(family.handle(), pauses);
            }
        }
    }

    /// Returns the families that compact. A paused one has no backlog that waiting would shorten.
    List<ColumnFamilyHandle> running(List<OpenFamily> families) {
        return families.stream()
                .filter(family -> !paused.contains(family.id()))
                .map(OpenFamily::handle)
                .toList();
    }

    private void setPaused(ColumnFamilyHandle family, boolean pauses) {
        try {
            db.setOptions(
                    family,
                    MutableColumnFamilyOptions.builder().setDisableAutoCompactions(pauses).build());
        } catch (RocksDBException unrecorded) {
            // RocksDB applies the option even if it then finds no room to record it.
            log.warn("the engine's options are not recorded why={}", unrecorded.getMessage());
        }
    }
}
