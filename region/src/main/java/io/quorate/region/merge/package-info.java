/// The protocol by which a region, the *target*, takes over its right neighbour, the *source*. Both have their replicas
/// on the same nodes, so no data moves. It is a two-phase commit that the target's log decides:
///
/// 1. The target logs [MergeStep.Begin]. Any later change of its epoch aborts the merge.
/// 2. The source logs [MergeStep.Freeze], and serves nothing from then on.
/// 3. Every store confirms that it holds both regions, the source frozen, durably. So each replica of the target will
///    find the source's final data beside it whenever it applies the next step, also after a crash.
/// 4. The target logs [MergeStep.Commit]. Each replica widens its range and drops the local replica of the source.
///
/// Otherwise the target logs [MergeStep.Abort], has the source log [MergeStep.Thaw], and logs [MergeStep.End]. A new leader
/// of the target does this for any merge that it finds. The source never decides by itself.
///
/// A region keeps its id and its first key for life, and each key's successive owners have rising versions. So a region
/// has ceased to exist if another one with a higher version holds its first key.
@NullMarked
package io.quorate.region.merge;

import org.jspecify.annotations.NullMarked;
