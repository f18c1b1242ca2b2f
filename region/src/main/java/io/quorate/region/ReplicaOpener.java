package io.quorate.region;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.GroupId;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.replica.RegionReplica;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.ReplicaContext.Origin;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the replicas of a store: those found in the engine, those that splits make, and those to
/// which other stores invite it.
final class ReplicaOpener implements ReplicaContext.Births {
    private static final Logger log = LoggerFactory.getLogger(ReplicaOpener.class);

    private final ReplicaContext context;
    private final RaftStore groups;
    private final VersionEngine engine;
    private final Map<RegionId, RegionReplica> replicas;
    private final StoreBirth birth;
    private final Consumer<GroupId> drop;
    private final BooleanSupplier isClosed;

    /// The splits that are applied and whose new regions are not all open yet.
    private final AtomicInteger splitsOpening = new AtomicInteger();

    /// @param replicas receives the replicas that are opened
    /// @param drop destroys a replica; may block
    ReplicaOpener(
            ReplicaContext context,
            Map<RegionId, RegionReplica> replicas,
            StoreBirth birth,
            Consumer<GroupId> drop,
            BooleanSupplier isClosed) {
        this.context = context;
        groups = context.groups();
        engine = context.engine();
        this.replicas = replicas;
        this.birth = birth;
        this.drop = drop;
        this.isClosed = isClosed;
    }

    /// Opens the regions in the engine, and accepts invitations from now on.
    void start() {
        if (groups.hasDamage()) {
            birth.set(null);
        }
        List<RegionDescriptor> found = RegionRecords.readDescriptors(engine);
        context.data().ranges().own(found);
        // Snapshots are finished first: they may replace other replicas.
        for (GroupId group : groups.unfinished()) {
            open(new RegionId(group.value()), null);
            join(group);
        }
        found.forEach(region -> open(region.id(), null));
        groups.onUnknownGroup(this::invited);
        groups.onUnknownCandidate(this::joinIfFresh);
    }

    /// Opening a group touches the disk, so it is done elsewhere.
    @Override
    public void born(List<RegionDescriptor> born, Origin origin) {
        splitsOpening.incrementAndGet();
        context.env().tasks().start("open-regions", () -> openBorn(born, origin));
    }

    private void openBorn(List<RegionDescriptor> born, Origin origin) {
        try {
            born.forEach(region -> open(region.id(), origin));
        } finally {
            splitsOpening.decrementAndGet();
        }
    }

    @Override
    public void destroyed(RegionId region) {
        replicas.remove(region);
        groups.changes().mark(region.group());
        log.info("left region={}", region);
    }

    @Override
    public void lost(RegionId region) {
        log.warn("replica joins anew, it lacks the source of a merge region={}", region);
        context.env().tasks().start("drop-" + region, () -> drop.accept(region.group()));
    }

    /// Opens a region if the engine still has it.
    ///
    /// @param origin null for one that was found at the start
    private void open(RegionId id, @Nullable Origin origin) {
        whileNothingChanges(() -> {
            RegionDescriptor region = RegionRecords.descriptor(engine, id);
            if (isClosed.getAsBoolean() || replicas.containsKey(id)) {
                // One that joined before the split came gets a snapshot.
                return;
            }
            if (region == null) {
                context.data().ranges().release(id);
            } else if (groups.isDamaged(id.group())
                    || (origin != null
                            && (groups.hasLeft(id.group()) || groups.group(id.group()) != null))) {
                joinAnew(region);
            } else {
                open(
                        region,
                        origin == null ? new Origin(Timestamp.ZERO, Timestamp.ZERO, null) : origin);
            }
        });
    }

    private void open(RegionDescriptor region, Origin origin) {
        RegionReplica replica = new RegionReplica(context, this, region, origin.newestRead());
        replica.closed().closeAt(origin.closedAt(), 0);
        replica.open(
                groups.open(
                        region.id().group(),
                        votersFrom(region.replicas(), origin.leader()),
                        replica.stateMachine()));
        replicas.put(region.id(), replica);
        groups.changes().mark(region.id().group());
        log.info("opened region={} epoch={} range={}", region.id(), region.epoch(), region.range());
    }

    void discardUnopened() {
        whileNothingChanges(groups::discardUnopened);
    }

    /// No other region is opened, joined or merged away meanwhile.
    private void whileNothingChanges(Runnable body) {
        MergedReplicas merged = context.data().merged();
        merged.exclusive().lock();
        try {
            body.run();
        } finally {
            merged.exclusive().unlock();
        }
    }

    /// Joins a region, unless the regions of a split are about to open. Otherwise this could happen:
    ///
    /// 1. A split is applied, and another thread is started to open its new regions.
    /// 2. An invitation arrives first, for one of them or for a region that a later split in their logs will make.
    /// 3. The store joins with an empty replica, which discards that region's log and its right to vote.
    ///
    /// An invitation that is ignored here is repeated.
    private void invited(GroupId group) {
        whileNothingChanges(() -> {
            if (splitsOpening.get() == 0) {
                join(group);
            }
        });
    }

    /// Other stores made this one a member of a region. Until its snapshot came it is a replica that
    /// knows nothing. A region that a split is about to make here again is not joined: it would forget
    /// what its log holds.
    private void join(GroupId group) {
        if (group.value() < RegionStore.FIRST_REGION.value()) {
            return;
        }
        RegionId id = new RegionId(group.value());
        whileNothingChanges(() -> {
            if (!isClosed.getAsBoolean()
                    && !replicas.containsKey(id)
                    && !groups.isAwaited(group)
                    && RegionRecords.tombstone(engine, id) == null) {
                join(id);
            }
        });
    }

    /// A region that has no leader yet may need this store's vote.
    private void joinIfFresh(GroupId group) {
        if (isFresh(new RegionId(group.value()))) {
            invited(group);
        }
    }

    private boolean isFresh(RegionId region) {
        return birth.precedes(region) && !groups.hasTraceOf(region.group());
    }

    /// The log lost or discarded something of the region, which waits for a snapshot now. Its records go, so that
    /// nothing relies on its data; that stays until other data takes its place.
    private void joinAnew(RegionDescriptor region) {
        log.warn(
                "region joins anew, its log is damaged or gone region={} epoch={} range={}",
                region.id(),
                region.epoch(),
                region.range());
        EngineBatch records = new EngineBatch();
        ChangeIndex.delete(engine, region.id());
        RegionRecords.delete(records, region.id());
        engine.write(records);
        context.data().ranges().release(region.id());
        join(region.id());
    }

    /// A replica that is still being destroyed is joined at the leader's next invitation.
    private void join(RegionId id) {
        if (groups.group(id.group()) != null) {
            return;
        }
        RegionReplica replica = RegionReplica.unborn(context, this, id);
        replica.open(
                isFresh(id)
                        ? groups.joinFresh(id.group(), replica.stateMachine())
                        : groups.join(id.group(), replica.stateMachine()));
        replicas.put(id, replica);
        groups.changes().mark(id.group());
        log.info("joined region={}", id);
    }

    /// The same voters, the one that should lead first in front.
    private static List<NodeId> votersFrom(List<NodeId> voters, @Nullable NodeId leader) {
        List<NodeId> ordered = new ArrayList<>(voters);
        if (leader != null && ordered.remove(leader)) {
            ordered.addFirst(leader);
        }
        return ordered;
    }
}
