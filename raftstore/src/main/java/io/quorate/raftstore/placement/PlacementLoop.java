package io.quorate.raftstore.placement;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks now and then at the groups that are led from here and has the changes made that [Placement]
/// wants. It waits for none of them: what became of one shows in the group. While the disk here has no room,
/// it hands the groups over instead: they could only be read. A leader that was lost gets its groups back when it has
/// returned for good, for whoever spread the leaders over the nodes wants them there.
public final class PlacementLoop {
    private static final Logger log = LoggerFactory.getLogger(PlacementLoop.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// At one look: a group takes nothing new while its leader changes.
    private static final int HANDED_BACK_MAX = 16;

    private final Env env;
    private final PlacementConfig config;
    private final Supplier<List<? extends RaftGroup>> groups;
    private final BooleanSupplier diskFull;
    private final NodeWatch watch;
    private final LongAdder changes;
    private final Promise<Boolean> stopped = new Promise<>();
    private final Tasks.Task task;

    /// Changes that were asked for and not answered yet.
    private final TreeMap<GroupId, Promise<ProposeResult>> underWay = new TreeMap<>();

    /// Starts the loop.
    ///
    /// @param nodes all nodes of the cluster, this one too
    /// @param groups the groups of this store, as they are at any time
    /// @param diskFull whether this store's disk has no room
    public PlacementLoop(
            Env env,
            List<NodeId> nodes,
            Supplier<List<? extends RaftGroup>> groups,
            BooleanSupplier diskFull,
            PlacementConfig config) {
        this.env = env;
        this.config = config;
        this.groups = groups;
        this.diskFull = diskFull;
        watch =
                new NodeWatch(
                        env,
                        nodes,
                        config,
                        () -> new Greeting(groups.get().size(), !diskFull.getAsBoolean()));
        changes = env.metrics().counter("quorate_raftstore_placement_changes_total");
        // A node is whole again when it votes in as many groups as before.
        env.metrics().gauge("quorate_raftstore_voting_replicas_count", this::countVoting);
        task = env.tasks().start("placement", this::run);
    }

    public void stop() {
        stopped.complete(true);
        task.join();
    }

    private void run() {
        while (stopped.await(env, config.lookMillis() * NANOS_PER_MILLI) == null) {
            env.tasks().attempt("placement", this::look);
            env.tasks().attempt("node-watch", watch::ask);
        }
    }

    private void look() {
        underWay.values().removeIf(Promise::isDone);
        Roster roster = watch.roster();
        List<? extends RaftGroup> present = groups.get();
        if (diskFull.getAsBoolean()) {
            present.forEach(group -> handOver(group, roster));
            return;
        }
        long filling =
                present.stream()
                        .map(RaftGroup::status)
                        .filter(group -> group.leading() && !group.members().learners().isEmpty())
                        .count();
        int handedBack = 0;
        for (RaftGroup group : present) {
            GroupStatus status = group.status();
            if (!status.leading() || underWay.containsKey(group.id())) {
                continue;
            }
            NodeId returned = status.returned();
            if (returned != null && handedBack < HANDED_BACK_MAX && roster.isBack(returned)) {
                handedBack++;
                log.info("leadership handed back group={} to={}", group.id(), returned);
                group.transferLeadership(returned);
                continue;
            }
            @Nullable MemberChange change = Placement.next(status.members(), roster);
            boolean isNew = status.members().learners().isEmpty();
            if (change == null || (isNew && filling >= config.fillingMax())) {
                continue;
            }
            filling += isNew ? 1 : 0;
            change(group, status.term(), change);
        }
    }

    private void handOver(RaftGroup group, Roster roster) {
        GroupStatus status = group.status();
        if (status.leading()) {
            @Nullable NodeId heir =
                    Placement.heir(status.members(), roster, env.node(), group.id());
            if (heir != null) {
                log.info("disk full, leadership handed over group={} to={}", group.id(), heir);
                group.transferLeadership(heir);
            }
        }
    }

    private long countVoting() {
        return groups.get().stream()
                .filter(group -> group.status().voters().contains(env.node()))
                .count();
    }

    private void change(RaftGroup group, long term, MemberChange change) {
        Promise<ProposeResult> result = group.changeMembers(term, change);
        underWay.put(group.id(), result);
        result.whenDone(outcome -> {
            if (outcome instanceof ProposeResult.Applied) {
                changes.increment();
                log.info("members changed group={} change={}", group.id(), change);
            }
        });
    }
}
