package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import java.util.List;
import java.util.PriorityQueue;

/// Keeps the row references with the smallest scores.
final class Ranking {
    private static final int CANDIDATE_BYTES = 80;

    private record Candidate(float score, ByteSlice reference) {}

    private final PriorityQueue<Candidate> worstFirst =
            new PriorityQueue<>((left, right) -> Float.compare(right.score(), left.score()));
    private final int capacity;
    private float limit = Float.POSITIVE_INFINITY;

    Ranking(int capacity) {
        this.capacity = capacity;
    }

    /// The worst score that is kept; infinite until the ranking is full.
    float limit() {
        return limit;
    }

    boolean admits(float score) {
        return score < limit;
    }

    void offer(float score, ByteSlice reference) {
        if (!admits(score)) {
            return;
        }
        if (worstFirst.size() == capacity) {
            worstFirst.remove();
        }
        // The reference may be a view of a whole page.
        worstFirst.add(new Candidate(score, ByteSlice.wrap(reference.toByteArray())));
        StatementMemory.need(worstFirst.size() * ((long) CANDIDATE_BYTES + reference.length()));
        if (worstFirst.size() == capacity) {
            limit = worstFirst.element().score();
        }
    }

    void offerAll(Ranking other) {
        other.worstFirst.forEach(each -> offer(each.score(), each.reference()));
    }

    /// In no order.
    List<ByteSlice> references() {
        return worstFirst.stream().map(Candidate::reference).toList();
    }
}
