package io.quorate.sql.ddl.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongPieces;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValueReader;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.BiConsumer;

/// Copies rows and index entries as bytes. They hold no ids of objects, so they are valid under any table's prefixes.
public final class KeyCopies {
    private KeyCopies() {}

    /// @param to has the indexes of `from` in the same order, under prefixes that no committed schema knows
    public static void copy(
            Transaction source, TableDescriptor from, TableDescriptor to, KeySink target) {
        List<ByteSlice> oldPrefixes = Keys.prefixesOf(from);
        List<ByteSlice> newPrefixes = Keys.prefixesOf(to);
        for (int i = 0; i < oldPrefixes.size(); i++) {
            ByteSlice prefix = oldPrefixes.get(i);
            boolean hasRows = prefix.equals(Keys.ofIndex(from, from.primary()).start());
            copy(source, prefix, newPrefixes.get(i), hasRows, target);
        }
    }

    /// @param to the oid of a database that no committed catalog has
    public static void copyLargeObjects(Transaction source, long from, long to, KeySink target) {
        copy(source, Keys.ofLargeObjects(from), Keys.ofLargeObjects(to), false, target);
    }

    /// @param hasRows whether the keys are rows, which may have long values
    private static void copy(
            Transaction source, ByteSlice from, ByteSlice to, boolean hasRows, KeySink target) {
        LongValueReader longValues = LongValueReader.of(source.statement());
        BiConsumer<ByteSlice, ByteSlice> add =
                (key, value) -> {
                    target.add(to.concat(key.slice(from.length())), value, null);
                    target.sendIfFull();
                };
        try (Transaction.RowCursor rows =
                source.statement().scan(KeyRange.prefix(from), false, 0)) {
            for (RegionReply.KeyValue row = rows.next(); row != null; row = rows.next()) {
                add.accept(row.key(), row.value());
                if (hasRows && LongReference.areIn(row.value())) {
                    longValues.forEachPiece(
                            LongPieces.keysOf(row.key(), LongReference.allIn(row.value())), add);
                }
                Cancellation.step();
            }
        }
        target.endRun();
    }
}
