/// The vector index, which finds approximate nearest neighbours. See `docs/internals/vector-index.md`.
///
/// Writers store an entry for each row, and a queue record for each change of it. [Rebalancer] follows the queue in transactions
/// of its own, and keeps a quantized posting of each entry in the partition with the nearest centroid. [CandidateSearch] ranks the
/// queue and the postings of the partitions near a query.
@NullMarked
package io.quorate.sql.index.vector;

import org.jspecify.annotations.NullMarked;
