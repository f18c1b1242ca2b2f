package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Which nodes of a plan may work ahead of their row, to wait for other nodes once for many rows. Filled in when the plan is
/// compiled, and shared by all its runs.
public final class Batching {
    private final Set<PlanNode> locksAhead = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /// False for a node that looks ahead only if the whole result is read.
    private final IdentityHashMap<PlanNode, Boolean> lookingAhead = new IdentityHashMap<>(0);

    private final IdentityHashMap<PlanNode, PlanNode.Filter> splitScans = new IdentityHashMap<>(0);
    private final IdentityHashMap<PlanNode.Insert, Integer> sequenceColumns =
            new IdentityHashMap<>(0);

    /// False for a node whose rows may depend on the session's settings.
    private final IdentityHashMap<PlanNode, Boolean> loadsAhead = new IdentityHashMap<>(0);

    /// Returns the batching of this plan and another together.
    Batching with(Batching other) {
        Batching both = new Batching();
        for (Batching each : List.of(other, this)) {
            both.locksAhead.addAll(each.locksAhead);
            both.lookingAhead.putAll(each.lookingAhead);
            both.splitScans.putAll(each.splitScans);
            both.sequenceColumns.putAll(each.sequenceColumns);
            both.loadsAhead.putAll(each.loadsAhead);
        }
        return both;
    }

    /// @param isImmutable whether all expressions in and below the node are
    public void addLoadsAhead(PlanNode node, boolean isImmutable) {
        loadsAhead.put(node, isImmutable);
    }

    /// Whether the node has no side effects, so that its rows may be read ahead to fetch their long values together.
    ///
    /// @param isCursor whether the settings may change between two rows
    public boolean loadsAhead(PlanNode node, boolean isCursor) {
        Boolean isImmutable = loadsAhead.get(node);
        return isImmutable != null && (isImmutable || !isCursor);
    }

    /// @param filter over the scan without its filter
    public void addSplitScan(PlanNode scan, PlanNode.Filter filter) {
        splitScans.put(scan, filter);
        addLookahead(filter);
    }

    public void addLookahead(PlanNode node) {
        lookingAhead.put(node, true);
    }

    /// For a node whose input may never end, as a recursion may: it looks ahead only if the caller reads the whole result.
    public void addLookaheadIfDrained(PlanNode node) {
        lookingAhead.put(node, false);
    }

    boolean looksAheadOnlyIfDrained(PlanNode node) {
        return Boolean.FALSE.equals(lookingAhead.get(node));
    }

    public void addSequenceColumn(PlanNode.Insert node, int position) {
        sequenceColumns.put(node, position);
    }

    /// Whether the node invokes a correlated plan for each row of an input that a [Lookahead] may read,
    /// or is a join that can use the keys of that input.
    public boolean looksAhead(PlanNode node) {
        return !lookingAhead.isEmpty() && lookingAhead.containsKey(node);
    }

    /// What runs in place of a scan whose filter has a correlated subquery, so that a [Lookahead] fits in between.
    public PlanNode.@Nullable Filter splitScan(PlanNode node) {
        return splitScans.isEmpty() ? null : splitScans.get(node);
    }

    /// The position of the `nextval` in the projection that feeds an INSERT, if nothing else there has side effects.
    public @Nullable Integer sequenceColumn(PlanNode.Insert node) {
        return sequenceColumns.get(node);
    }

    public void addLocksAhead(PlanNode.LockRows node) {
        locksAhead.add(node);
    }

    /// Whether all rows of the node will be read, or all that a LIMIT expects, and its input has no side effects.
    public boolean locksAhead(PlanNode.LockRows node) {
        return locksAhead.contains(node);
    }
}
