package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.command.VersionFiles;
import io.quorate.region.merge.MergeStep;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a region's log holds. Every entry names the epoch it was made for: applied at another one it
/// does nothing, on every replica alike.
public sealed interface RegionEntry {
    int VERSION = 1;
    int WRITE = 1;
    int SPLIT = 2;
    int OPENING_WRITE = 3;
    int COLLECT = 4;
    int DESTROY = 5;
    int AUTOMATIC_SPLIT = 6;
    int MERGE = 7;
    int INGEST = 8;
    int INGEST_WITH_LOCKS = 9;
    int CHECKSUM = 10;
    int INGEST_NEWEST = 11;

    /// Written by release 0.4.0 only, and read as [#OPENING_WRITE].
    int FIRST_LOCKS = 12;

    /// In the tag of a write: the version that it replaces follows.
    int HAS_REPLACED = 8;

    /// Room for the version, type, epoch and timestamps.
    int HEADER_BYTES = 48;

    RegionEpoch epoch();

    /// What a command writes.
    ///
    /// @param opensFor when the transaction started that locks or writes something by this; applied
    ///     when the region's safe point has passed that, it does nothing. Null if it only ends
    ///     something
    /// @param replaced see [io.quorate.region.mvcc.LoggedWrites#replaced]; empty before cluster version 4
    record Write(
            RegionEpoch epoch,
            @Nullable Timestamp opensFor,
            EngineBatch writes,
            List<@Nullable ByteSlice> replaced)
            implements RegionEntry {
        /// Returns the version that the write at a position replaces; null if the entry lacks it.
        @Nullable ByteSlice replacedAt(int position) {
            return position < replaced.size() ? replaced.get(position) : null;
        }
    }

    /// Adds the files of a bulk load, or of a phase of a large commit.
    ///
    /// @param opensFor as of [Write]
    record Ingest(RegionEpoch epoch, @Nullable Timestamp opensFor, VersionFiles files)
            implements RegionEntry {}

    /// Cuts the region at keys in ascending order; the parts after the first get new ids.
    ///
    /// @param isManual see [io.quorate.region.merge.MergeState#isManual]
    record Split(RegionEpoch epoch, List<ByteSlice> at, List<RegionId> newRegions, boolean isManual)
            implements RegionEntry {}

    /// Raises the region's marks: see [io.quorate.region.mvcc.Retention].
    record Collect(RegionEpoch epoch, Timestamp safePoint, boolean sweep) implements RegionEntry {}

    /// Deletes all that lies in a range of the region.
    record Destroy(RegionEpoch epoch, KeyRange range) implements RegionEntry {}

    /// A step of a merge. Those that end an aborted one count at any epoch.
    record Merge(RegionEpoch epoch, MergeStep step) implements RegionEntry {}

    /// Changes nothing. The replicas that expect this id compute their checksums as of this entry. Cluster version 3.
    record Checksum(RegionEpoch epoch, long id) implements RegionEntry {}

    default ByteSlice encode() {
        ByteWriter out = new ByteWriter(HEADER_BYTES + payloadBytes());
        out.putByte(VERSION);
        switch (this) {
            case Write write -> {
                Timestamp start = write.opensFor;
                out.putByte(start == null ? WRITE : OPENING_WRITE);
                putEpoch(out, write.epoch);
                if (start != null) {
                    out.putLong(start.value());
                }
                putWrites(out, write);
            }
            case Ingest ingest -> {
                KeyRange keys = ingest.files.sectionKeys();
                boolean hasLocks = keys != null || !ingest.files.locks().isEmpty();
                out.putByte(keys != null ? INGEST_NEWEST : hasLocks ? INGEST_WITH_LOCKS : INGEST);
                putEpoch(out, ingest.epoch);
                if (keys != null) {
                    Codecs.of(KeyRange.class).write(keys, out);
                }
                out.putLong(ingest.opensFor == null ? 0 : ingest.opensFor.value());
                out.putLong(ingest.files.commit().value());
                out.putVarLong(ingest.files.bytes());
                out.putBytes(ingest.files.values());
                out.putBytes(ingest.files.records());
                if (hasLocks) {
                    out.putBytes(ingest.files.locks());
                }
            }
            case Split split -> {
                out.putByte(split.isManual ? SPLIT : AUTOMATIC_SPLIT);
                putEpoch(out, split.epoch);
                out.putVarInt(split.at.size());
                for (int i = 0; i < split.at.size(); i++) {
                    out.putBytes(split.at.get(i));
                    out.putVarLong(split.newRegions.get(i).value());
                }
            }
            case Collect collect -> {
                out.putByte(COLLECT);
                putEpoch(out, collect.epoch);
                out.putLong(collect.safePoint.value());
                out.putBoolean(collect.sweep);
            }
            case Destroy destroy -> {
                out.putByte(DESTROY);
                putEpoch(out, destroy.epoch);
                Codecs.of(KeyRange.class).write(destroy.range, out);
            }
            case Merge merge -> {
                out.putByte(MERGE);
                putEpoch(out, merge.epoch);
                Codecs.of(MergeStep.class).write(merge.step, out);
            }
            case Checksum checksum -> {
                out.putByte(CHECKSUM);
                putEpoch(out, checksum.epoch);
                out.putLong(checksum.id);
            }
        }
        return out.intoSlice();
    }

    /// The size of its writes or files, so that a large entry is written once and never copied.
    private int payloadBytes() {
        long bytes = 0;
        if (this instanceof Write write) {
            for (ByteSlice entry : write.replaced) {
                bytes += entry == null ? 0 : ByteWriter.sizeOf(entry);
            }
            for (EngineBatch.Write each : write.writes.writes()) {
                ByteSlice value = each.value();
                bytes +=
                        1L
                                + ByteWriter.sizeOf(each.key())
                                + (value == null ? 0 : ByteWriter.sizeOf(value));
            }
        } else if (this instanceof Ingest ingest) {
            bytes =
                    (long) ByteWriter.sizeOf(ingest.files.values())
                            + ByteWriter.sizeOf(ingest.files.records())
                            + ByteWriter.sizeOf(ingest.files.locks());
            KeyRange keys = ingest.files.sectionKeys();
            if (keys != null && keys.end() != null) {
                bytes += (long) ByteWriter.sizeOf(keys.start()) + ByteWriter.sizeOf(keys.end());
            }
        }
        return Math.toIntExact(bytes);
    }

    /// Without decoding it.
    static boolean isSplit(ByteSlice bytes) {
        int type = bytes.length() < 2 ? 0 : bytes.get(1);
        return type == SPLIT || type == AUTOMATIC_SPLIT;
    }

    /// Without decoding it.
    static boolean isMerge(ByteSlice bytes) {
        return bytes.length() >= 2 && bytes.get(1) == MERGE;
    }

    /// Whether the entry ingests files, deletes a range, or may wait for entries that do. Without decoding it.
    static boolean isSlow(ByteSlice bytes) {
        int type = bytes.length() < 2 ? 0 : bytes.get(1);
        return switch (type) {
            case INGEST, INGEST_WITH_LOCKS, INGEST_NEWEST, DESTROY, MERGE -> true;
            default -> false;
        };
    }

    static RegionEntry decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("region entry of version " + version);
        }
        int type = in.getByte();
        RegionEpoch epoch = new RegionEpoch(in.getVarLong(), in.getVarLong());
        RegionEntry entry =
                switch (type) {
                    case WRITE -> getWrite(epoch, null, in);
                    case OPENING_WRITE, FIRST_LOCKS ->
                            getWrite(epoch, new Timestamp(in.getLong()), in);
                    case INGEST, INGEST_WITH_LOCKS, INGEST_NEWEST -> getIngest(epoch, type, in);
                    case SPLIT, AUTOMATIC_SPLIT -> getSplit(epoch, type == SPLIT, in);
                    case MERGE -> new Merge(epoch, Codecs.of(MergeStep.class).read(in));
                    case CHECKSUM -> new Checksum(epoch, in.getLong());
                    case COLLECT ->
                            new Collect(epoch, new Timestamp(in.getLong()), in.getBoolean());
                    case DESTROY -> new Destroy(epoch, Codecs.of(KeyRange.class).read(in));
                    default -> throw new CorruptBytes("region entry of type " + type);
                };
        in.expectEnd();
        return entry;
    }

    private static void putEpoch(ByteWriter out, RegionEpoch epoch) {
        out.putVarLong(epoch.version());
        out.putVarLong(epoch.confVersion());
    }

    private static void putWrites(ByteWriter out, Write entry) {
        EngineBatch batch = entry.writes;
        out.putVarInt(batch.writes().size());
        for (int i = 0; i < batch.writes().size(); i++) {
            EngineBatch.Write write = batch.writes().get(i);
            ByteSlice value = write.value();
            ByteSlice replaced = entry.replacedAt(i);
            out.putByte(
                    (replaced == null ? 0 : HAS_REPLACED)
                            | familyNumber(write.family()) << 1
                            | (value == null ? 0 : 1));
            out.putBytes(write.key());
            if (value != null) {
                out.putBytes(value);
            }
            if (replaced != null) {
                out.putBytes(replaced);
            }
        }
    }

    private static Write getWrite(RegionEpoch epoch, @Nullable Timestamp opensFor, ByteReader in) {
        int count = in.getCount();
        List<@Nullable ByteSlice> replaced = new ArrayList<>(count);
        EngineBatch batch = new EngineBatch();
        for (int i = 0; i < count; i++) {
            int tag = in.getByte();
            Family family = family((tag & ~HAS_REPLACED) >>> 1);
            ByteSlice key = in.getBytes();
            if ((tag & 1) == 0) {
                batch.delete(family, key);
            } else {
                batch.put(family, key, in.getBytes());
            }
            replaced.add((tag & HAS_REPLACED) == 0 ? null : in.getBytes());
        }
        return new Write(epoch, opensFor, batch, replaced);
    }

    private static Ingest getIngest(RegionEpoch epoch, int type, ByteReader in) {
        boolean hasLocks = type != INGEST;
        KeyRange keys = type == INGEST_NEWEST ? Codecs.of(KeyRange.class).read(in) : null;
        long start = in.getLong();
        return new Ingest(
                epoch,
                hasLocks && start == 0 ? null : new Timestamp(start),
                new VersionFiles(
                        new Timestamp(in.getLong()),
                        in.getVarLong(),
                        in.getBytes(),
                        in.getBytes(),
                        hasLocks ? in.getBytes() : ByteSlice.EMPTY,
                        keys));
    }

    private static Split getSplit(RegionEpoch epoch, boolean isManual, ByteReader in) {
        int count = in.getCount();
        List<ByteSlice> at = new ArrayList<>(count);
        List<RegionId> newRegions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            at.add(in.getBytes());
            newRegions.add(new RegionId(in.getVarLong()));
        }
        return new Split(epoch, at, newRegions, isManual);
    }

    private static int familyNumber(Family family) {
        return switch (family) {
            case DEFAULT -> 0;
            case LOCK -> 1;
            case WRITE -> 2;
            case STATE -> throw new IllegalArgumentException("no command writes STATE");
        };
    }

    private static Family family(int number) {
        return switch (number) {
            case 0 -> Family.DEFAULT;
            case 1 -> Family.LOCK;
            case 2 -> Family.WRITE;
            default -> throw new CorruptBytes("region entry writes to family " + number);
        };
    }
}
