package io.quorate.sql.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sql.exec.scan.PostingWorkspace;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.index.inverted.PostingScan;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.TermQueries;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Random term queries over lists of very different densities find the rows that the reference evaluator does.
@Scaled
final class PostingScanTest {
    private static final int QUERIES =
            Integer.getInteger("quorate.queries", Tier.size(200, 20_000));
    private static final int ROWS = 1_500;
    private static final int TERMS = 16;

    private final SimRandom random = new SimRandom(seed());
    private final Transaction transaction = new LoneNode().begin();
    private final NodeMemory memory =
            new NodeMemory(64 << 20, 64 << 20, HeapBudget.ofThisProcess());
    private final TemporaryFiles files = new TemporaryFiles(new SimDisk(random), new Metrics());

    /// The terms of each row, by its reference.
    private final NavigableMap<ByteSlice, NavigableSet<ByteSlice>> rows = new TreeMap<>();

    @Test
    void findsTheRowsOfTheReference() {
        fill();
        int exact = 0;
        for (int i = 0; i < QUERIES; i++) {
            TermQuery query = query(3);
            List<ByteSlice> expected =
                    rows.keySet().stream()
                            .filter(row -> TermQueries.matches(query, rows.get(row)))
                            .toList();
            List<ByteSlice> found = new ArrayList<>();
            TermSearch search = new TermSearch(query, i % 4 != 0);
            try (Workspace workspace = new Workspace(memory, files, 16 << 20)) {
                try (PostingScan scan =
                        new PostingScan(
                                search,
                                transaction.statement(),
                                new PostingWorkspace(workspace),
                                random.nextInt(2))) {
                    for (ByteSlice row = scan.next(); row != null; row = scan.next()) {
                        if (scan.isExact() || TermQueries.matches(query, rows.get(row))) {
                            found.add(row);
                        }
                    }
                    exact += scan.isExact() ? 1 : 0;
                }
            }
            assertThat(found).as("-Dquorate.seed=%d, query %d", seed(), i).isEqualTo(expected);
        }
        assertThat(exact).isBetween(QUERIES / 4, QUERIES * 3 / 4);
        assertThat(memory.heldBytes()).isZero();
    }

    /// Odd terms are dense in one part of the table only.
    private void fill() {
        for (int row = 0; row < ROWS; row++) {
            ByteSlice reference = ByteSlice.of(row >> 8, row & 0xff);
            rows.put(reference, new TreeSet<>());
            for (int term = 0; term < TERMS; term++) {
                double share = Math.pow(0.63, term) * 0.95;
                boolean isClustered = term % 2 == 1 && row * 4 / ROWS == term / 2 % 4;
                if (random.nextDouble() < (isClustered ? 0.8 : share)) {
                    rows.get(reference).add(prefix(term));
                    transaction.statement().put(prefix(term).concat(reference), ByteSlice.of(1));
                }
            }
        }
    }

    private TermQuery query(int depth) {
        int first = random.nextInt(TERMS + 1);
        if (depth == 0 || random.nextInt(4) == 0) {
            return random.nextInt(6) == 0
                    ? TermQuery.range(prefix(first), prefix(first + 1 + random.nextInt(4)))
                    : TermQuery.term(prefix(first));
        }
        List<TermQuery> children = new ArrayList<>();
        for (int left = 2 + random.nextInt(4); left > 0; left--) {
            children.add(query(random.nextInt(depth)));
        }
        return switch (random.nextInt(3)) {
            case 0 -> TermQuery.and(children);
            case 1 -> TermQuery.or(children);
            default -> TermQuery.atLeast(1 + random.nextInt(children.size()), children);
        };
    }

    private static ByteSlice prefix(int term) {
        return ByteSlice.of('t', 0, 0, 0, 9, 0, 2, 0, 'a' + term, 0, 1);
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
