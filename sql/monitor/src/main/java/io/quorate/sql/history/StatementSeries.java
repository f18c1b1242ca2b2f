package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.monitor.StatementTotals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Turns the growth of a statement's totals into an entry. Its sums are a weight and then the function's figures in their order, with times
/// in microseconds.
///
/// A *rest* adds up the statements for which a step has no room. Its key has the query id 0.
final class StatementSeries {
    static final int QUERY_CHARS_MAX = 1_000;
    static final int PLAN_CHARS_MAX = 2_000;

    private static final String REST_QUERY = "<other statements>";

    /// More than the rest of all roles can take.
    private static final int REST_OF_ALL_BYTES_MAX = 200;

    private static final Codec<StatementKey> KEY = Codecs.of(StatementKey.class);
    private static final Codec<Detail> DETAIL = Codecs.of(Detail.class);

    /// A name is null if its object had been dropped.
    record Detail(
            @Nullable String user,
            @Nullable String database,
            String query,
            @Nullable String plan) {}

    private StatementSeries() {}

    /// @param before null if all runs are new
    static Entry entryOf(@Nullable StatementTotals before, StatementTotals now, Catalog catalog) {
        long[] totals = sumsOf(now);
        long[] earlier = before == null ? new long[totals.length] : sumsOf(before);
        StatementKey key = now.key();
        RoleDescriptor role = RoleDirectory.find(catalog.schema(Catalog.SHARED), key.user());
        DatabaseDescriptor database = catalog.database(key.database());
        Detail detail =
                new Detail(
                        role == null ? null : role.name(),
                        database == null ? null : database.name(),
                        Entry.cut(now.query(), QUERY_CHARS_MAX),
                        now.plan().isEmpty() ? null : Entry.cut(now.plan(), PLAN_CHARS_MAX));
        return new Entry(
                Codecs.encode(KEY, key),
                key.user(),
                Codecs.encode(DETAIL, detail),
                0,
                IntStream.range(0, totals.length).mapToObj(i -> totals[i] - earlier[i]).toList());
    }

    private static long[] sumsOf(StatementTotals totals) {
        StatementTotals.Work work = totals.work();
        long planMicros = Math.round(totals.planning().total() * 1000);
        long micros = planMicros + Math.round(totals.execution().total() * 1000);
        // The total leaves out failed runs, but one that timed out should have weight.
        long weight = micros + (work.lockNanos() + work.readNanos()) / 1000;
        return new long[] {
            weight,
            totals.execution().count(),
            totals.errors(),
            totals.rows(),
            micros,
            planMicros,
            work.lockNanos() / 1000,
            work.readNanos() / 1000,
            work.commitNanos() / 1000,
            work.keysRead(),
            totals.roundTrips(),
            work.restarts()
        };
    }

    /// Returns entries with the same sums that fit into some room, heaviest first. The lightest
    /// statements go into a rest for each role and database, and the lightest of those into one.
    ///
    /// @param entries with distinct keys
    /// @param sizeOf gives the room that an entry takes
    static List<Entry> fit(List<Entry> entries, long bytesMax, ToIntFunction<Entry> sizeOf) {
        List<Entry> sorted = entries.stream().sorted(Entry.HEAVIEST_FIRST).toList();
        if (sorted.stream().mapToLong(sizeOf::applyAsInt).sum() <= bytesMax) {
            return sorted;
        }
        long room = bytesMax - REST_OF_ALL_BYTES_MAX;
        long roomOfRests = room / 8;
        Map<ByteSlice, Entry> kept = new HashMap<>();
        Map<ByteSlice, Entry> rests = new HashMap<>();
        for (Entry entry : sorted) {
            int size = sizeOf.applyAsInt(entry);
            if (size <= room - roomOfRests && queryIdOf(entry) != 0) {
                kept.put(entry.key(), entry);
                room -= size;
            } else {
                Entry rest = restOfRole(entry);
                rests.merge(rest.key(), rest, Entry::plus);
            }
        }
        for (Entry rest : rests.values().stream().sorted(Entry.HEAVIEST_FIRST).toList()) {
            int size = sizeOf.applyAsInt(rest);
            Entry fitting = size <= room ? rest : restOfAll(rest);
            room -= size <= room ? size : 0;
            kept.merge(fitting.key(), fitting, Entry::plus);
        }
        return kept.values().stream().sorted(Entry.HEAVIEST_FIRST).toList();
    }

    private static Entry restOfRole(Entry entry) {
        StatementKey key = Codecs.decode(KEY, entry.key());
        Detail detail = Codecs.decode(DETAIL, entry.detail());
        return new Entry(
                Codecs.encode(KEY, new StatementKey(key.user(), key.database(), 0)),
                entry.owner(),
                Codecs.encode(
                        DETAIL, new Detail(detail.user(), detail.database(), REST_QUERY, null)),
                0,
                entry.sums());
    }

    /// Returns an entry's sums as the rest of all roles, which needs the right to read all statistics.
    static Entry restOfAll(Entry entry) {
        return new Entry(
                Codecs.encode(KEY, new StatementKey(0, 0, 0)),
                RoleDirectory.READ_ALL_STATS,
                Codecs.encode(DETAIL, new Detail(null, null, REST_QUERY, null)),
                0,
                entry.sums());
    }

    private static long queryIdOf(Entry entry) {
        return Codecs.decode(KEY, entry.key()).queryId();
    }

    static void fill(Entry entry, HistoryRow row) {
        Detail detail = Codecs.decode(DETAIL, entry.detail());
        long queryId = queryIdOf(entry);
        row.add(
                detail.user(),
                detail.database(),
                queryId == 0 ? null : queryId,
                detail.query(),
                detail.plan());
        row.add(entry.sum(1), entry.sum(2), entry.sum(3));
        row.addMicros(entry.sum(4), entry.sum(5), entry.sum(6), entry.sum(7), entry.sum(8));
        row.add(entry.sum(9), entry.sum(10), entry.sum(11));
    }
}
