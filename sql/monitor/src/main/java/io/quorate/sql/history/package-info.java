/// The stored history of metrics, statements, tables and keys.
///
/// Each node records its own ([HistoryRecorder]) in local files ([HistoryFiles]), so recording proposes nothing and needs no majority.
/// Every [Series] has the same form: for each step of time, [entries][Entry] that can be added up. One operation, [Rollup], therefore
/// coarsens old files, answers a node's part of a query, and joins the parts ([HistoryFunctions]).
@NullMarked
package io.quorate.sql.history;

import org.jspecify.annotations.NullMarked;
