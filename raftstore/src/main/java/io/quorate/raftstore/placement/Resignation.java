package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.placement.report.Roster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Hands over the groups that a stopping node leads, a few hundred at a time. For one thread.
///
/// A group has no lease from the start of its transfer until its heir has one. If thousands began
/// at once, each would wait for the messages of all others, and none would serve for seconds.
final class Resignation {
    private static final int UNDER_WAY_MAX = 512;
    private static final int POLLS_PER_ATTEMPT = 25;
    private static final Tries UNTRIED = new Tries(0, -POLLS_PER_ATTEMPT);

    private final NodeId node;
    private final Map<GroupId, Tries> tries = new TreeMap<>();
    private int polls;

    private record Tries(int count, int lastPoll) {}

    private record Transfer(LocalGroup group, NodeId heir, Tries before) {}

    Resignation(NodeId node) {
        this.node = node;
    }

    /// Begins the next transfers, and returns how many groups are led here and can be led elsewhere.
    /// Groups with the same voters stay together. One whose transfer failed goes behind the others.
    int poll(List<? extends LocalGroup> groups, Roster roster) {
        List<Transfer> due = new ArrayList<>();
        int underWay = 0;
        for (LocalGroup group : groups) {
            GroupStatus status = group.status();
            Tries before = tries.getOrDefault(group.id(), UNTRIED);
            long salt = (long) POLLS_PER_ATTEMPT * before.count();
            NodeId heir = status.leading() ? roster.heir(status.members(), node, salt) : null;
            if (heir != null && polls - before.lastPoll() < POLLS_PER_ATTEMPT) {
                underWay++;
            } else if (heir != null) {
                due.add(new Transfer(group, heir, before));
            }
        }
        due.sort(Comparator.comparingInt(transfer -> transfer.before().lastPoll()));
        due.stream().limit(Math.max(0, UNDER_WAY_MAX - underWay)).forEach(this::begin);
        polls++;
        return underWay + due.size();
    }

    private void begin(Transfer transfer) {
        tries.put(transfer.group().id(), new Tries(transfer.before().count() + 1, polls));
        transfer.group().handOver(transfer.heir());
    }
}
