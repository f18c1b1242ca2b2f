package io.quorate.server.migrate.rows;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.side.Background;
import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares rows of one table by their text. Each side sums the hashes of its rows in buckets by key, so that neither has to sort.
/// Only if sums differ does a second pass read the rows of those buckets, to name keys and columns.
public final class TableComparison {
    private static final int BUCKETS = 1 << 14;
    private static final int KEYS_PER_QUERY = 500;
    private static final int EXAMPLES_MAX = 10;
    private static final int KEY_CHARACTERS_MAX = 200;

    /// The second pass takes no further bucket once it would hold so many rows.
    private static final long HELD_ROWS_MAX = 100_000;

    private final Tasks tasks;
    private final SqlClient source;
    private final SqlClient target;
    private final SourceTable table;

    /// The key's columns come first.
    private final List<String> columns;

    /// @param examples describe some of the rows that differ; empty if all are equal
    public record Result(
            String sourceHash, long sourceRows, long targetRows, List<String> examples) {
        public boolean isEqual() {
            return examples.isEmpty();
        }
    }

    /// @param clauses each selects some of the rows
    /// @param excluded keys as COPY writes them
    private record Scope(List<String> clauses, Set<ByteBuffer> excluded) {}

    private static final class Sums {
        private final MessageDigest digest = Checksum.newDigest();
        private final long[] rows = new long[BUCKETS];
        private final long[] high = new long[BUCKETS];
        private final long[] low = new long[BUCKETS];

        void add(ByteBuffer key, ByteBuffer line) {
            int bucket = bucketOf(key);
            digest.update(line);
            ByteBuffer hash = ByteBuffer.wrap(digest.digest());
            rows[bucket]++;
            high[bucket] += hash.getLong();
            low[bucket] += hash.getLong();
        }

        String hash() {
            return LongStream.of(high).sum() + " " + LongStream.of(low).sum();
        }

        boolean differs(Sums other, int bucket) {
            return rows[bucket] != other.rows[bucket]
                    || high[bucket] != other.high[bucket]
                    || low[bucket] != other.low[bucket];
        }
    }

    /// Neither connection's view of the table may change during a comparison.
    public TableComparison(Tasks tasks, SqlClient source, SqlClient target, SourceTable table) {
        this.tasks = tasks;
        this.source = source;
        this.target = target;
        this.table = table;
        columns = Stream.concat(table.key().stream(), table.columns().stream()).distinct().toList();
    }

    /// Compares the rows that a clause after FROM selects.
    public Result of(String clause) throws SQLException, InterruptedException {
        return compare(new Scope(List.of(clause), Set.of()));
    }

    /// The [Result#sourceHash] of all rows. It does not read the target.
    public String sourceHash() throws SQLException {
        return sum(source, new Scope(List.of(""), Set.of())).hash();
    }

    public Result ofAllExcept(Set<RowKey> keys) throws SQLException, InterruptedException {
        return compare(
                new Scope(
                        List.of(""),
                        keys.stream().map(RowKey::copyText).collect(Collectors.toSet())));
    }

    /// Needs [SourceTable#hasKeyLookup], unless there are no keys.
    public Result ofKeys(List<RowKey> keys) throws SQLException, InterruptedException {
        List<String> clauses = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += KEYS_PER_QUERY) {
            clauses.add(
                    keys.subList(from, Math.min(keys.size(), from + KEYS_PER_QUERY)).stream()
                            .map(RowKey::literal)
                            .collect(
                                    Collectors.joining(
                                            ", ",
                                            "WHERE ("
                                                    + SqlClient.identifiers(table.key())
                                                    + ") IN (",
                                            ")")));
        }
        return keys.isEmpty()
                ? new Result("", 0, 0, List.of())
                : compare(new Scope(clauses, Set.of()));
    }

    private Result compare(Scope scope) throws SQLException, InterruptedException {
        Background<Sums> reading = new Background<>(tasks, () -> sum(source, scope));
        Sums actual = sum(target, scope);
        Sums expected = reading.await();
        BitSet different = new BitSet();
        long heldRows = 0;
        for (int bucket = 0; bucket < BUCKETS && heldRows < HELD_ROWS_MAX; bucket++) {
            if (expected.differs(actual, bucket)) {
                different.set(bucket);
                heldRows += expected.rows[bucket] + actual.rows[bucket];
            }
        }
        return new Result(
                expected.hash(),
                LongStream.of(expected.rows).sum(),
                LongStream.of(actual.rows).sum(),
                different.isEmpty() ? List.of() : examples(scope, different));
    }

    private Sums sum(SqlClient side, Scope scope) throws SQLException {
        Sums sums = new Sums();
        scan(side, scope, sums::add);
        return sums;
    }

    /// Never empty.
    private List<String> examples(Scope scope, BitSet buckets)
            throws SQLException, InterruptedException {
        Background<Map<String, long[]>> reading =
                new Background<>(tasks, () -> sumColumns(source, scope, buckets));
        Map<String, long[]> actual = sumColumns(target, scope, buckets);
        Map<String, long[]> expected = reading.await();
        List<String> examples =
                Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                        .distinct()
                        .filter(key -> !Arrays.equals(expected.get(key), actual.get(key)))
                        .limit(EXAMPLES_MAX)
                        .map(key ->
                                "(%s)=(%s) %s"
                                        .formatted(
                                                String.join(", ", table.key()),
                                                key.replace("\t", ", "),
                                                describe(expected.get(key), actual.get(key))))
                        .toList();
        return examples.isEmpty()
                ? List.of("a second reading found no key that differs")
                : examples;
    }

    private String describe(long @Nullable [] expected, long @Nullable [] actual) {
        if (expected == null || actual == null) {
            return "is only in the " + (expected == null ? "target" : "source");
        }
        int count = columns.size();
        if (expected[count] != actual[count]) {
            return "has %d rows in the source and %d in the target"
                    .formatted(expected[count], actual[count]);
        }
        return IntStream.range(0, count)
                .filter(i -> expected[i] != actual[i])
                .mapToObj(columns::get)
                .collect(Collectors.joining(", ", "differs in ", ""));
    }

    /// For each key of some buckets, the sum of each column's hashes, and then the number of its rows.
    private Map<String, long[]> sumColumns(SqlClient side, Scope scope, BitSet buckets)
            throws SQLException {
        Map<String, long[]> byKey = new LinkedHashMap<>();
        MessageDigest digest = Checksum.newDigest();
        scan(
                side,
                scope,
                (key, line) -> {
                    if (buckets.get(bucketOf(key))) {
                        String text = StandardCharsets.UTF_8.decode(key).toString();
                        long[] sums =
                                byKey.computeIfAbsent(
                                        text.length() > KEY_CHARACTERS_MAX
                                                ? text.substring(0, KEY_CHARACTERS_MAX) + "..."
                                                : text,
                                        _ -> new long[columns.size() + 1]);
                        for (int i = 0, start = 0; i < columns.size(); i++) {
                            int end = endOfField(line, start);
                            digest.update(line.slice(start, end - start));
                            sums[i] += ByteBuffer.wrap(digest.digest()).getLong();
                            start = end + 1;
                        }
                        sums[columns.size()]++;
                    }
                });
        return byKey;
    }

    private void scan(SqlClient side, Scope scope, BiConsumer<ByteBuffer, ByteBuffer> rows)
            throws SQLException {
        side.beforeRead();
        for (String clause : scope.clauses) {
            table.read(
                    side,
                    columns,
                    clause,
                    line -> {
                        int end = -1;
                        for (int i = 0; i < table.key().size(); i++) {
                            end = endOfField(line, end + 1);
                        }
                        ByteBuffer key = line.slice(0, Math.max(0, end));
                        if (!scope.excluded.contains(key)) {
                            rows.accept(key, line);
                        }
                    });
        }
        side.afterRead();
    }

    private static int endOfField(ByteBuffer line, int start) {
        int end = start;
        while (end < line.limit() && line.get(end) != '\t') {
            end++;
        }
        return end;
    }

    private static int bucketOf(ByteBuffer key) {
        return Math.floorMod(key.hashCode(), BUCKETS);
    }
}
