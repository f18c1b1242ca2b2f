package io.quorate.raftstore.log;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.LogBatch.Lost;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/// The groups of which something is missing that was once synced here: a vote, an acknowledgement, one
/// cannot know. They take part again only as newcomers, whom a leader gives a snapshot. Changed by the
/// writer and by who opens groups; read by all.
final class Quarantine {
    private final ConcurrentSkipListSet<GroupId> groups;

    /// The groups that the log knew of when it was opened.
    private final Set<GroupId> known;

    private volatile boolean strangers;
    private volatile List<Damage.Loss> losses;

    Quarantine(
            Set<GroupId> groups, boolean strangers, Set<GroupId> known, List<Damage.Loss> losses) {
        this.groups = new ConcurrentSkipListSet<>(groups);
        this.strangers = strangers;
        this.known = Set.copyOf(known);
        this.losses = List.copyOf(losses);
    }

    int size() {
        return groups.size();
    }

    /// Whether there is anything to remember of it.
    boolean isEmpty() {
        return groups.isEmpty() && !strangers && losses.isEmpty();
    }

    boolean contains(GroupId group) {
        return groups.contains(group);
    }

    /// Takes in every group, also those of which no trace is left.
    void addAll() {
        groups.addAll(known);
        strangers = true;
    }

    /// Takes in a group of which every trace may be lost. Answers whether that is so.
    boolean takeInStranger(GroupId group) {
        return strangers && !known.contains(group) && groups.add(group);
    }

    /// All groups that had anything here are known by now. Answers whether that is news.
    boolean endStrangers() {
        boolean were = strangers;
        strangers = false;
        return were;
    }

    /// The group is being given a snapshot.
    void joined(GroupId group) {
        groups.remove(group);
    }

    /// The segments up to `sequence` go, and their damage with them.
    void purged(long sequence) {
        if (!losses.isEmpty()) {
            losses = losses.stream().filter(loss -> loss.sequence() > sequence).toList();
        }
    }

    LogBatch.QuarantineItem toItem() {
        List<Lost> lost = losses.stream().map(Damage.Loss::records).toList();
        return new LogBatch.QuarantineItem(lost, strangers, new TreeSet<>(groups));
    }
}
