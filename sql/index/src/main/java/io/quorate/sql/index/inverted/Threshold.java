package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows that at least `needed` of n children have: all for AND, one for OR.
///
/// Such a row is in one of any `n - needed + 1` children. So many of the sparsest drive, and the others are asked about their
/// rows. A child that is not ready counts as having every row.
final class Threshold implements Postings {
    /// Where rows are rechecked anyway, so few are fetched without asking further children.
    private static final int FEW_ROWS = 2;

    /// Likewise after so many children in a row that have each rejected less than a quarter. The trigrams of one word mostly
    /// occur together.
    private static final int WEAK_CHILDREN_MAX = 1;

    private final int needed;
    private final List<Postings> children;
    private final boolean isRechecked;

    /// The children that are ready, sparsest first.
    private List<Postings> ranked = List.of();

    private record Ranked(Postings child, Sample sample) {}

    /// @param isRechecked whether it may give rows that do not match
    Threshold(int needed, List<Postings> children, boolean isRechecked) {
        this.needed = needed;
        this.children = children;
        this.isRechecked = isRechecked;
    }

    private int driverCount() {
        return children.size() - needed + 1;
    }

    @Override
    public boolean isReady() {
        int ready = 0;
        for (Postings child : children) {
            if (child.isReady() && ++ready == driverCount()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Sample rank(int sampleRows) {
        List<Ranked> ready = new ArrayList<>(children.size());
        for (Postings child : children) {
            Cancellation.step();
            if (child.isReady()) {
                ready.add(new Ranked(child, child.rank(sampleRows)));
            }
        }
        ready.sort(Comparator.comparing(Ranked::sample, Sample.SPARSEST_FIRST));
        ranked = ready.stream().map(Ranked::child).toList();
        List<Ranked> drivers = ready.subList(0, driverCount());
        return new Sample(
                drivers.getLast().sample().end(),
                drivers.stream().mapToLong(each -> each.sample().rows()).sum());
    }

    @Override
    public void addDrivers(List<PostingList> drivers) {
        for (Postings child : ranked.subList(0, driverCount())) {
            child.addDrivers(drivers);
        }
    }

    @Override
    public List<ByteSlice> rowsBefore(@Nullable ByteSlice end) {
        List<ByteSlice> listed = new ArrayList<>();
        for (Postings child : ranked.subList(0, driverCount())) {
            Cancellation.step();
            listed.addAll(child.rowsBefore(end));
        }
        if (driverCount() > 1) {
            listed.sort(null);
        }
        List<ByteSlice> candidates = new ArrayList<>(listed.size());
        int[] hits = new int[listed.size()];
        for (ByteSlice reference : listed) {
            if (candidates.isEmpty() || !reference.equals(candidates.getLast())) {
                candidates.add(reference);
            }
            hits[candidates.size() - 1]++;
        }
        return filter(candidates, hits, ranked.subList(driverCount(), ranked.size()));
    }

    @Override
    public List<ByteSlice> retain(List<ByteSlice> candidates) {
        return filter(candidates, new int[candidates.size()], ranked);
    }

    /// @param hits in how many children each candidate is known to be
    private List<ByteSlice> filter(List<ByteSlice> candidates, int[] hits, List<Postings> others) {
        int hitsMin = needed - (children.size() - ranked.size());
        int unasked = others.size();
        int weakChildren = 0;
        for (Postings child : others) {
            Cancellation.step();
            List<ByteSlice> undecided = withHits(candidates, hits, hitsMin - unasked, hitsMin);
            boolean isEnough = undecided.size() <= FEW_ROWS || weakChildren == WEAK_CHILDREN_MAX;
            if (undecided.isEmpty() || (isRechecked && driverCount() == 1 && isEnough)) {
                break;
            }
            List<ByteSlice> found = child.retain(undecided);
            int position = 0;
            for (ByteSlice reference : found) {
                while (!candidates.get(position).equals(reference)) {
                    position++;
                }
                hits[position]++;
            }
            unasked--;
            weakChildren = 4 * found.size() > 3 * undecided.size() ? weakChildren + 1 : 0;
        }
        return withHits(candidates, hits, hitsMin - unasked, Integer.MAX_VALUE);
    }

    /// The candidates whose hits are in `[from, to)`.
    private static List<ByteSlice> withHits(
            List<ByteSlice> candidates, int[] hits, int from, int to) {
        List<ByteSlice> chosen = new ArrayList<>();
        for (int i = 0; i < candidates.size(); i++) {
            if (hits[i] >= from && hits[i] < to) {
                chosen.add(candidates.get(i));
            }
        }
        return chosen;
    }
}
