package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// The [StoredRecord]s of one kind, which are few enough to read at once. A key is the prefix and a *suffix*: an id of 8 bytes, or a name.
public record RecordTable<V>(ByteSlice prefix, Codec<V> codec) {
    public StoredRecord<V> row(long id) {
        ByteWriter suffix = new ByteWriter(Long.BYTES);
        suffix.putLong(id);
        return row(suffix.intoSlice());
    }

    public StoredRecord<V> row(String name) {
        return row(ByteSlice.utf8(name));
    }

    public StoredRecord<V> row(ByteSlice suffix) {
        return new StoredRecord<>(prefix.concat(suffix), codec);
    }

    /// All records, by their suffixes.
    public SortedMap<ByteSlice, V> readAll(Transaction transaction) {
        SortedMap<ByteSlice, V> records = new TreeMap<>();
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(prefix), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                records.put(row.key().slice(prefix.length()), Codecs.decode(codec, row.value()));
            }
        }
        return records;
    }

    /// @param condition gets each suffix and its record
    public void deleteIf(Transaction transaction, BiPredicate<ByteSlice, V> condition) {
        readAll(transaction)
                .forEach((suffix, value) -> {
                    if (condition.test(suffix, value)) {
                        row(suffix).delete(transaction);
                    }
                });
    }
}
