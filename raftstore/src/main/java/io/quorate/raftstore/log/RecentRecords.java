package io.quorate.raftstore.log;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.LogBatch.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Whom the last records concerned. Said again in the next one, it tells whose a record was that cannot
/// be read any more, for any hole of [#HOLE_BYTES]: a page of the disk. Records that concern the same groups
/// are kept as one.
final class RecentRecords {
    private static final int HOLE_BYTES = 4 << 10;

    /// The longest that a number becomes.
    private static final int NUMBER_BYTES_MAX = 10;

    private final ArrayDeque<Written> newestFirst = new ArrayDeque<>();
    private long bytes;
    private long groups;

    private record Written(Run run, long bytes) {}

    /// The next record holds these items and is so long.
    void add(List<LogBatch.Item> items, long length) {
        List<GroupId> concerned = groupsOf(items);
        Written last = newestFirst.peekFirst();
        if (last != null && last.bytes() < HOLE_BYTES && last.run().groups().equals(concerned)) {
            newestFirst.removeFirst();
            newestFirst.addFirst(
                    new Written(
                            new Run(last.run().records() + 1, concerned), last.bytes() + length));
        } else {
            newestFirst.addFirst(new Written(new Run(1, concerned), length));
            groups += concerned.size();
        }
        bytes += length;
        while (bytes - newestFirst.getLast().bytes() >= HOLE_BYTES) {
            Written gone = newestFirst.removeLast();
            bytes -= gone.bytes();
            groups -= gone.run().groups().size();
        }
    }

    /// Returns the groups of the items in order, each once.
    private static List<GroupId> groupsOf(List<LogBatch.Item> items) {
        SortedSet<GroupId> concerned = new TreeSet<>();
        for (LogBatch.Item item : items) {
            if (item instanceof LogBatch.GroupItem of) {
                concerned.add(of.group());
            }
        }
        return concerned.size() == 1 ? List.of(concerned.first()) : List.copyOf(concerned);
    }

    /// How long the item may become that says this.
    long bytesMax() {
        return NUMBER_BYTES_MAX * (2 + 2L * newestFirst.size() + groups);
    }

    /// This, as of now.
    LogBatch.RecentItem toItem() {
        List<Run> runs = new ArrayList<>(newestFirst.size());
        newestFirst.forEach(written -> runs.add(written.run()));
        return new LogBatch.RecentItem(runs);
    }
}
