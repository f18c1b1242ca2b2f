package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.VersionQuery;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.BackupFormat;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.Envelope;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How far a backup has come. It stores this in its folder as a checkpoint, from which any driver can continue.
/// It lists only files that are stored and never change, so every checkpoint stays valid.
///
/// @param manifest with the blocks that precede all lanes
/// @param lanes in key order
/// @param lanesBegun including those that are in the manifest
/// @param spans what follows all lanes
record ExportState(
        Manifest manifest, List<Lane> lanes, int lanesBegun, List<BackupService.Span> spans) {
    private static final Logger log = LoggerFactory.getLogger(ExportState.class);
    private static final Codec<ExportState> CODEC =
            Codecs.versioned(
                    1,
                    Codecs.record(ExportState.class).with("manifest", Manifest.withoutCluster()));

    /// The keys of about one region, which one task after the other reads.
    ///
    /// @param blocks what is written
    /// @param queries what is left
    record Lane(int number, List<Block> blocks, List<VersionQuery> queries) {}

    record Saved(BackupFiles files, ExportState state) {
        /// @param parent the id of a backup; 0 for none
        boolean isFullOrFollows(long parent) {
            return state.manifest().isFull() || state.manifest().parent() == parent;
        }
    }

    void save(BackupFiles files, RandomSource random) throws IOException {
        files.storage()
                .write(
                        files.folder(),
                        BackupStorage.CHECKPOINT,
                        Envelope.seal(files, Codecs.encode(CODEC, this), random));
    }

    /// Empties the checkpoint, so that nobody continues the backup.
    static void discard(BackupFiles files) throws IOException {
        files.storage().write(files.folder(), BackupStorage.CHECKPOINT, ByteSlice.EMPTY);
    }

    /// The checkpoint in the last of some folders; null if that is finished or overtaken, or has no readable one.
    static @Nullable Saved find(BackupLocation location, List<Folder> folders) throws IOException {
        BackupStorage storage = location.storage();
        if (folders.isEmpty()) {
            return null;
        }
        Folder folder = folders.getLast();
        if (folders.stream()
                .anyMatch(each -> each.isFinished() && each.number() == folder.number())) {
            return null;
        }
        try {
            Envelope envelope =
                    Envelope.open(
                            storage.read(folder, BackupStorage.CHECKPOINT),
                            location.keys(),
                            storage.pathOf(folder));
            return new Saved(
                    new BackupFiles(storage, folder, BackupFormat.INDEXED, envelope.cipher()),
                    Codecs.decode(CODEC, envelope.content()));
        } catch (NoSuchFileException | CorruptBytes | QuorateException unusable) {
            log.debug("backup has no usable checkpoint folder={}", folder.name(), unusable);
            return null;
        }
    }
}
