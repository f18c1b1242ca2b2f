package io.quorate.tso.internal.directory;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.DirectoryOrigin;
import io.quorate.tso.nodes.DirectoryClaims;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A data directory's ids and its copy of the claims. It is stored in `raft/claims`, and presented
/// in each handshake.
///
/// @param charterId of the directory's cluster; the claims of another cluster are ignored
/// @param ids oldest first. A moved directory has several, since it stores an id before it claims it
/// @param isWaiting whether the directory is new, and may not act as its node yet
record DirectoryState(
        @Fixed long charterId, List<@Fixed Long> ids, boolean isWaiting, DirectoryClaims claims) {
    static final Codec<DirectoryState> CODEC = Codecs.versioned(1, DirectoryState.class);

    /// @param isFirstVoter whether the cluster was bootstrapped with this directory
    static DirectoryState read(Disk disk, boolean isFirstVoter) {
        try {
            DirectoryOrigin origin = DirectoryOrigin.read(disk);
            boolean isNew = !isFirstVoter && !origin.hasLog();
            ByteSlice stored = file(disk).read();
            return stored == null
                    ? new DirectoryState(
                            origin.charterId(), List.of(origin.id()), isNew, DirectoryClaims.EMPTY)
                    : Codecs.decode(CODEC, stored).withWaiting(isNew);
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    void write(Disk disk) {
        ByteWriter out = new ByteWriter();
        CODEC.write(this, out);
        try {
            file(disk).replace(out);
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    /// Returns why this directory must not act as the node; null unless it is superseded.
    @Nullable QuorateException refusalAs(NodeId node) {
        DirectoryClaims.Claim claim = claims.of(node);
        if (isWaiting || claim == null || ids.contains(claim.directory())) {
            return null;
        }
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the data directory of node %d is out of date, because the node has since run on another directory%s"
                                .formatted(
                                        node.value(),
                                        claim.address().isEmpty() ? "" : " at " + claim.address()))
                .withHint(
                        "Start the node on that directory, or rebuild it on an empty one. Keep this directory until the cluster is healthy.");
    }

    DirectoryState withClaims(DirectoryClaims learned) {
        return new DirectoryState(charterId, ids, isWaiting, claims.withAll(learned));
    }

    DirectoryState withWaiting(boolean waits) {
        return new DirectoryState(charterId, ids, waits, claims);
    }

    /// Adds an id, and drops those that are older than the claimed one.
    DirectoryState withId(long id, long claimed) {
        List<Long> kept =
                new ArrayList<>(ids.subList(Math.max(0, ids.indexOf(claimed)), ids.size()));
        kept.add(id);
        return new DirectoryState(charterId, List.copyOf(kept), isWaiting, claims);
    }

    private static WholeFile file(Disk disk) {
        return new WholeFile(disk, "raft", "claims");
    }

    private static QuorateException unusable(IOException cause) {
        return new QuorateException(
                ErrorCode.IO_ERROR,
                "cannot use the file raft/claims: " + cause.getMessage(),
                cause);
    }
}
