package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.row.VectorKeys;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the rows that are probably nearest to one vector. A candidate may have been changed or
/// deleted, or occur twice, so the caller must read the rows.
public final class CandidateSearch {
    /// Multiplies the candidates where scores only resemble the operator's distances.
    private static final int PROXY_OVERSAMPLING = 8;

    /// Partitions are probed until they hold so many postings for each candidate.
    private static final int POSTINGS_PER_CANDIDATE_MIN = 4;

    private static final int CHANGED_BITS = 1 << 16;

    private final StoredIndex stored;
    private final VectorSpace space;
    private final VectorCache cache;
    private final SearchEffort effort;
    private final float[] query;
    private final float[] rotatedQuery;
    private final List<Partition> nearestFirst;

    /// The number of postings in all partitions.
    private final long postings;

    /// The best of the queued and the unassigned entries.
    private final Ranking unpartitioned = new Ranking(SearchEffort.CANDIDATES_MAX);

    /// The hashed references of the rows whose postings may be outdated.
    private final BitSet changed = new BitSet();

    private boolean probesAll;

    /// Whether the last search has ranked every partition.
    private boolean hasProbedAll;

    /// @param isAll whether the index has no other rows
    /// @param scoreMax the score of the worst candidate
    public record Candidates(List<ByteSlice> references, boolean isAll, float scoreMax) {}

    /// Null if the search must be exact, or the query has no distance to the indexed vectors.
    public static @Nullable CandidateSearch start(
            StatementAccess statement,
            TableDescriptor table,
            IndexDescriptor index,
            Object query,
            SearchEffort effort,
            VectorCache cache) {
        StoredIndex stored = StoredIndex.open(statement, table, index);
        return effort.isExact() || !stored.space().contains(query)
                ? null
                : new CandidateSearch(stored, stored.space().pointOf(query), effort, cache);
    }

    private CandidateSearch(
            StoredIndex stored, float[] query, SearchEffort effort, VectorCache cache) {
        this.stored = stored;
        this.query = query;
        this.effort = effort;
        this.cache = cache;
        space = stored.space();
        rotatedQuery = space.rotate(query.clone());
        Consumer<KeyValue> rank =
                entry -> {
                    if (!entry.value().equals(VectorEntries.DELETED)) {
                        unpartitioned.offer(
                                space.score(query, space.pointOfEntry(entry.value())),
                                VectorKeys.referenceOf(entry.key()));
                    }
                };
        Consumer<KeyValue> markChanged =
                record -> changed.set(bitOf(VectorKeys.referenceOf(record.key())));
        Directory directory =
                stored.readDirectory(cache.directory(stored.keys()), rank.andThen(markChanged));
        cache.offer(stored.keys(), directory);
        ByteSlice unassignedFrom = directory.head().unassignedFrom();
        if (unassignedFrom != null) {
            stored.forEach(stored.keys().entriesFrom(unassignedFrom), rank);
        }
        nearestFirst = directory.inProbeOrder(space, rotatedQuery);
        postings = directory.postings();
    }

    /// The candidates for the nearest `depth` rows; null if they would be too many.
    public @Nullable Candidates find(double depth) {
        int count =
                (int)
                        (effort.candidates(depth)
                                * (space.ranksAsOperator() ? 1 : PROXY_OVERSAMPLING));
        if (count > SearchEffort.CANDIDATES_MAX) {
            return null;
        }
        Ranking ranking = new Ranking(count);
        ranking.offerAll(unpartitioned);
        List<Partition> probed = probed(depth, count);
        hasProbedAll = probed.size() == nearestFirst.size();
        for (int ranked = 0; ranked < probed.size(); ) {
            ranked += rankBatch(probed.subList(ranked, probed.size()), ranking);
        }
        List<ByteSlice> references = ranking.references();
        return new Candidates(references, references.size() < count, ranking.limit());
    }

    /// Makes all later searches rank every partition. Returns false if the last one has done that already.
    public boolean widenToAllPartitions() {
        probesAll = true;
        return !hasProbedAll;
    }

    private List<Partition> probed(double depth, int candidates) {
        if (probesAll) {
            return nearestFirst;
        }
        double probes = effort.probes(depth);
        double postingsLeft =
                Math.max(effort.postings(depth, postings), POSTINGS_PER_CANDIDATE_MIN * candidates);
        int count = 0;
        while (count < nearestFirst.size() && (count < probes || postingsLeft > 0)) {
            postingsLeft -= nearestFirst.get(count++).size();
        }
        return nearestFirst.subList(0, count);
    }

    /// Ranks as many of the first partitions as need at most one batch of reads, and returns their
    /// number. It keeps their order whichever are cached, because ties and pruning make the
    /// candidates depend on that order, and all pages of a search need the same candidates.
    private int rankBatch(List<Partition> partitions, Ranking ranking) {
        Map<Long, PostingBlock> blocks = new HashMap<>();
        List<Partition> uncached = new ArrayList<>();
        long bytes = 0;
        for (Partition partition : partitions) {
            PostingBlock block = cache.postings(stored.keys(), partition);
            if (block != null) {
                blocks.put(partition.id(), block);
                continue;
            }
            bytes += stored.storedBytes(partition);
            if (bytes > StoredIndex.BATCH_BYTES && !uncached.isEmpty()) {
                break;
            }
            uncached.add(partition);
        }
        stored.readPostings(
                uncached,
                (partition, block) -> {
                    cache.put(stored.keys(), partition, block);
                    blocks.put(partition.id(), block);
                });
        for (Partition partition : partitions.subList(0, blocks.size())) {
            Cancellation.step();
            Check.present(blocks.get(partition.id()), "the postings were cached or read")
                    .rank(space, rotatedQuery, partition.centroid(), ranking);
        }
        return blocks.size();
    }

    /// Whether a row is a candidate only because of a vector that it no longer has.
    ///
    /// @param vector the row's present vector
    public boolean isOutdated(Candidates found, ByteSlice reference, @Nullable Object vector) {
        return changed.get(bitOf(reference))
                && (vector == null
                        || !space.contains(vector)
                        || space.score(query, space.pointOf(vector)) > found.scoreMax());
    }

    private static int bitOf(ByteSlice reference) {
        return Math.floorMod(reference.hashCode(), CHANGED_BITS);
    }
}
