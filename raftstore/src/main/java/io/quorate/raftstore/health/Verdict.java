package io.quorate.raftstore.health;

import io.quorate.raftstore.internal.ClusterHealth.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node's [Judge] has concluded about it.
///
/// @param faults the most severe first
/// @param handicap the most severe fault by which it is worse off than the others
/// @param isOnProbation whether it has a handicap, or had one too recently to get its leaders back
record Verdict(
        Figures figures, List<Fault> faults, @Nullable Fault handicap, boolean isOnProbation) {
    static final Verdict NONE = new Verdict(Figures.NONE, List.of(), null, false);

    boolean has(Fault fault) {
        return faults.contains(fault);
    }
}
