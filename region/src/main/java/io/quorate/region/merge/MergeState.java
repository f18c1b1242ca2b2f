package io.quorate.region.merge;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import org.jspecify.annotations.Nullable;

/// A region's replicated part in merges, as a pure state machine.
///
/// @param isManual whether a user asked for the boundary at the region's first key
/// @param attempt the merge of which the region is the target
/// @param freeze the merge of which it is the source
public record MergeState(
        boolean isManual, @Nullable Attempt attempt, MergeStep.@Nullable Freeze freeze) {

    /// Also of a region without a stored state: release 0.1.0 split only by hand.
    public static final MergeState MANUAL = new MergeState(true, null, null);

    public static final MergeState AUTOMATIC = new MergeState(false, null, null);

    /// @param isAborted whether it can never commit; it stays until the source has been thawed
    public record Attempt(RegionDescriptor source, boolean isAborted) {}

    public MergeState {
        Check.that(attempt == null || freeze == null, "a region is in one merge at a time");
    }

    public boolean isFrozen() {
        return freeze != null;
    }

    public boolean isMerging() {
        return attempt != null || freeze != null;
    }

    /// The state after a step that was made for epoch `madeFor`; null if the step is void.
    public @Nullable MergeState after(MergeStep step, RegionEpoch madeFor, RegionEpoch current) {
        boolean isCurrent = madeFor.equals(current);
        return switch (step) {
            case MergeStep.Begin(RegionDescriptor source) ->
                    isCurrent && !isMerging() ? with(new Attempt(source, false)) : null;
            case MergeStep.Freeze frozen ->
                    isCurrent && !isMerging() ? new MergeState(isManual, null, frozen) : null;
            case MergeStep.Commit(RegionDescriptor source, _) ->
                    isCurrent && new Attempt(source, false).equals(attempt) ? with(null) : null;
            case MergeStep.Abort(RegionDescriptor source) ->
                    new Attempt(source, false).equals(attempt) ? aborted() : null;
            case MergeStep.Thaw(RegionId target) ->
                    undoes(target, madeFor, current) ? with(attempt).aborted() : null;
            case MergeStep.End(RegionDescriptor source) ->
                    new Attempt(source, true).equals(attempt) ? with(null) : null;
            case MergeStep.KeepBoundary() ->
                    madeFor.version() == current.version() && !isFrozen()
                            ? new MergeState(true, attempt, null).aborted()
                            : null;
        };
    }

    /// The state after the region's epoch changed.
    public MergeState aborted() {
        return attempt == null ? this : with(new Attempt(attempt.source(), true));
    }

    /// Another target may have frozen the region at the same version, after the first one was split.
    private boolean undoes(RegionId target, RegionEpoch madeFor, RegionEpoch current) {
        return freeze == null
                ? current.version() == madeFor.version()
                : current.version() == madeFor.version() + 1 && freeze.target().equals(target);
    }

    private MergeState with(@Nullable Attempt other) {
        return new MergeState(isManual, other, null);
    }

    public void write(ByteWriter out) {
        Codecs.of(MergeState.class).write(this, out);
    }

    public static MergeState read(ByteReader in) {
        return Codecs.of(MergeState.class).read(in);
    }
}
