package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/// The entries of one term.
final class TermPostings extends PostingList {
    /// Reading one entry by its key takes about as long as scanning so many.
    private static final int PROBE_ENTRIES = 6;

    private final ByteSlice prefix;
    private final StatementAccess statement;
    private final IntSupplier pageRowsMax;

    TermPostings(
            ByteSlice prefix,
            StatementAccess statement,
            PostingMemory memory,
            IntSupplier pageRowsMax) {
        super(memory);
        this.prefix = prefix;
        this.statement = statement;
        this.pageRowsMax = pageRowsMax;
    }

    /// Reads a page of each list, with one request for each region.
    static void readAll(List<TermPostings> lists, int rows, StatementAccess statement) {
        List<TermPostings> unread = lists;
        while (unread.size() > 1) {
            // The ranges of one request must not overlap, but a query may have a term twice.
            Map<ByteSlice, TermPostings> distinct = new TreeMap<>();
            List<TermPostings> repeated = new ArrayList<>();
            for (TermPostings list : unread) {
                Cancellation.step();
                if (distinct.putIfAbsent(list.prefix, list) != null) {
                    repeated.add(list);
                }
            }
            List<TermPostings> batch = List.copyOf(distinct.values());
            List<KeyRange> ranges = batch.stream().map(TermPostings::rest).toList();
            List<List<KeyValue>> pages =
                    Check.present(
                            statement.scan(ranges, rows, Long.MAX_VALUE), "there is no limit");
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).accept(pages.get(i), rows);
            }
            unread = repeated;
        }
        unread.forEach(list -> list.read(rows));
    }

    int prefixBytes() {
        return prefix.length();
    }

    @Override
    void read(int rows) {
        accept(PostingScan.front(statement, rest(), rows), rows);
    }

    private KeyRange rest() {
        return new KeyRange(
                prefix.concat(Check.present(reach(), "a list that has ended is not read")),
                prefix.prefixEnd());
    }

    private void accept(List<KeyValue> entries, int askedRows) {
        List<ByteSlice> references = new ArrayList<>(entries.size());
        for (KeyValue entry : entries) {
            references.add(entry.key().slice(prefix.length()));
        }
        append(references, entries.size() < askedRows, prefix.length());
    }

    @Override
    public boolean isReady() {
        return true;
    }

    /// Scans while the candidates are about as dense as the entries, and otherwise reads each candidate's entry by its key.
    @Override
    public List<ByteSlice> retain(List<ByteSlice> candidates) {
        List<ByteSlice> retained = new ArrayList<>();
        int first = 0;
        while (true) {
            int entries = size();
            int next = retainInMemory(candidates, first, retained);
            int answered = next - first;
            int left = candidates.size() - next;
            if (left == 0) {
                return retained;
            }
            if (answered * PROBE_ENTRIES <= entries) {
                probe(candidates.subList(next, candidates.size()), retained);
                return retained;
            }
            skipTo(candidates.get(next));
            read(Math.clamp((long) left * entries / answered + entries, 1, pageRowsMax.getAsInt()));
            first = next;
        }
    }

    private void probe(List<ByteSlice> candidates, List<ByteSlice> retained) {
        List<ByteSlice> keys = candidates.stream().map(prefix::concat).toList();
        Map<ByteSlice, ByteSlice> entries = statement.get(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (entries.containsKey(keys.get(i))) {
                retained.add(candidates.get(i));
            }
        }
    }
}
