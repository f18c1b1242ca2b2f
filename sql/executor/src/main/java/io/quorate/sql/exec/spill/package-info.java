/// What running queries hold: rows in memory as long as there is room, and in temporary files
/// afterwards.
///
/// A query has a [Workspace] with a quota (`work_mem`), each of its steps an [Account] there, and all
/// queries of a node share its [NodeMemory]. An account is asked before something is held. Where it
/// says no, the step goes on from disk: [HeldRows] keeps rows in order, [Sorter] sorts them in runs
/// that it merges, [Partitions] parts them by hash so that each part can be worked on by itself. What
/// cannot be done from disk is limited by a share of the heap instead, and ends there with 53200.
///
/// Temporary files are of no use to a later process, so nothing is ever synced, and a node deletes what
/// it finds when it starts ([TemporaryFiles]).
@NullMarked
package io.quorate.sql.exec.spill;

import org.jspecify.annotations.NullMarked;
