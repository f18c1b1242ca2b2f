package io.quorate.tests.sim.schema.index;

import io.quorate.sim.SimRandom;
import java.util.List;

/// Plain, unique, expression and partial B-tree indexes.
final class OrderedWorkload implements IndexWorkload {
    @Override
    public List<String> setup() {
        return List.of(
                "CREATE TABLE t (id int PRIMARY KEY, u int, v int)",
                "INSERT INTO t SELECT i, i, i % 20 FROM generate_series(0, " + KEYS + ", 2) i");
    }

    @Override
    public List<String> indexes() {
        return List.of(
                "INDEX CONCURRENTLY plain ON t (v)",
                "UNIQUE INDEX CONCURRENTLY uniq ON t (u) INCLUDE (v)",
                "INDEX CONCURRENTLY expr ON t ((v % 5) DESC, u)",
                "UNIQUE INDEX CONCURRENTLY part ON t (u) WHERE v < 10");
    }

    /// Column `u` mostly equals the key, so that unique builds both succeed and fail.
    @Override
    public String change(SimRandom random) {
        int id = random.nextInt(KEYS);
        int other = random.nextInt(KEYS);
        int v = random.nextInt(20);
        return switch (random.nextInt(7)) {
            case 0, 1 ->
                    "INSERT INTO t VALUES (%d, %d, %d) ON CONFLICT (id) DO UPDATE SET u = excluded.u"
                            .formatted(id, random.chance(0.1) ? other : id, v);
            case 2 -> "DELETE FROM t WHERE id = %d OR (u <> id AND u = %d)".formatted(id, other);
            case 3 ->
                    "UPDATE t SET id = %d, u = %d WHERE id = %d"
                            .formatted(other, random.chance(0.2) ? id : other, id);
            case 4 -> "UPDATE t SET u = NULL WHERE u <> id";
            default -> "UPDATE t SET v = %d WHERE id = %d".formatted(v, id);
        };
    }
}
