package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.GroupId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A read of consecutive entries from the segments. Planned by the group's loop, and run by any one thread.
public final class LogRead {
    /// Entries that lie close to each other are read together, up to this many bytes.
    private static final int READ_BYTES_MAX = 256 << 10;

    /// Other groups' entries lie between those of one group. A longer gap costs more than another read.
    private static final int GAP_BYTES_MAX = 4 << 10;

    private final GroupLog.Segments segments;
    private final List<Location> locations;
    private final List<ByteSlice> data = new ArrayList<>();
    private @Nullable IOException failure;

    record Location(long index, long term, long sequence, int offset, int length, int checksum) {}

    LogRead(GroupLog.Segments segments, List<Location> locations) {
        this.segments = segments;
        this.locations = locations;
    }

    /// Reads up to the first entry that is missing or damaged. That is no error yet, since it may have been purged meanwhile.
    public void run() {
        try {
            while (data.size() < locations.size()) {
                List<Location> run = closeTogether(data.size());
                int start = run.getFirst().offset();
                ByteSlice bytes =
                        segments.read(
                                run.getFirst().sequence(),
                                start,
                                run.getLast().offset() + run.getLast().length() - start);
                // Slices would keep the gaps on the heap.
                boolean isSparse =
                        2 * run.stream().mapToInt(Location::length).sum() < bytes.length();
                for (Location at : run) {
                    ByteSlice one =
                            bytes.slice(at.offset() - start, at.offset() - start + at.length());
                    if (LogFormat.checksum(one.asByteBuffer(), 0, one.length()) != at.checksum()) {
                        return;
                    }
                    data.add(isSparse ? ByteSlice.wrap(one.toByteArray()) : one);
                }
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    long firstIndex() {
        return locations.getFirst().index();
    }

    /// The data of an entry, if it was read.
    @Nullable ByteSlice dataOf(long index, long term) {
        long place = index - firstIndex();
        return place >= 0 && place < data.size() && locations.get((int) place).term() == term
                ? data.get((int) place)
                : null;
    }

    /// Halts the node if an entry could not be read from where it still is.
    void verify(GroupId group, Predicate<Location> isCurrent) {
        if (data.size() < locations.size() && isCurrent.test(locations.get(data.size()))) {
            Location at = locations.get(data.size());
            throw failure != null
                    ? segments.unreadable(failure)
                    : segments.rotted(group, at.index(), at.sequence(), at.offset());
        }
    }

    private List<Location> closeTogether(int from) {
        Location first = locations.get(from);
        int end = from + 1;
        for (; end < locations.size(); end++) {
            Location previous = locations.get(end - 1);
            Location next = locations.get(end);
            if (next.sequence() != first.sequence()
                    || next.offset() < previous.offset()
                    || next.offset() - previous.offset() - previous.length() > GAP_BYTES_MAX
                    || next.offset() + next.length() - first.offset() > READ_BYTES_MAX) {
                break;
            }
        }
        return locations.subList(from, end);
    }
}
