package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.KeyMerge;
import io.quorate.sql.exec.spill.KeySorter;
import io.quorate.sql.exec.spill.Workspace;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Logs one statement's changes of a published table in an order that a consumer can apply row by
/// row, although the rows may exchange their unique keys.
///
/// A *round* is the first halves of some updates, which free keys, and then their second halves in
/// the same order. A row is *displaced* if an earlier row of its round takes a key that it frees.
/// It is logged as a deletion before the first update, and as an insertion in its turn. A sort of
/// the freed and taken keys, on disk if need be, finds those rows. An insertion frees no key, so it
/// waits for the end of the round and displaces no row.
final class OrderedCapture {
    private final TableCapture capture;
    private final Workspace workspace;

    /// The first halves and the second halves of the current round so far.
    private int begun;

    private int finished;

    /// The newest row with changed keys. Held back so that a round with only one needs no sort.
    private @Nullable KeyedRow newest;

    /// Each value has the row's turn, and for a freed key also the row's identity.
    private @Nullable KeySorter keys;

    /// By turn.
    private final BitSet displaced = new BitSet(0);

    private @Nullable HeldRows insertions;

    /// The unique keys that an update frees and takes.
    record KeyChange(List<ByteSlice> freed, List<ByteSlice> taken) {
        static final KeyChange NONE = new KeyChange(List.of(), List.of());
    }

    private record KeyedRow(int turn, ByteSlice identity, KeyChange change) {}

    OrderedCapture(TableCapture capture, Workspace workspace) {
        this.capture = capture;
        this.workspace = workspace;
    }

    /// Whether [#updating] needs the keys of a row.
    boolean ordersKeys() {
        return capture.ordersKeys();
    }

    void inserted(@Nullable Object[] row) {
        if (newest == null) {
            capture.inserted(row);
            return;
        }
        if (insertions == null) {
            insertions = workspace.holdRows();
        }
        insertions.add(new Object[] {capture.encode(row)});
    }

    void deleted(@Nullable Object[] row) {
        capture.deleted(row);
    }

    /// Notes the first half of an update.
    void updating(@Nullable Object[] oldRow, KeyChange change) {
        Check.that(finished == 0, "first halves come before second halves");
        capture.requireUpdatable();
        if (!change.equals(KeyChange.NONE)) {
            if (newest != null) {
                addKeys(newest);
            }
            newest = new KeyedRow(begun, capture.identityOf(oldRow), change);
        }
        begun++;
    }

    /// Logs the next update of the round.
    void updated(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        if (keys != null) {
            deleteDisplaced(addKeys(Check.present(newest, "a sort has begun with its second row")));
            keys = null;
        }
        if (displaced.get(finished)) {
            capture.inserted(newRow);
        } else {
            capture.updated(oldRow, newRow);
        }
        if (++finished == begun) {
            endRound();
        }
    }

    private KeySorter addKeys(KeyedRow row) {
        KeySorter sorter = keys == null ? new KeySorter(workspace, 0) : keys;
        keys = sorter;
        ByteWriter out = new ByteWriter();
        out.putVarInt(row.turn());
        out.putBoolean(false);
        ByteSlice takes = out.toSlice();
        out.truncate(out.length() - 1);
        out.putBoolean(true);
        out.putRaw(row.identity());
        ByteSlice frees = out.intoSlice();
        row.change().freed().forEach(key -> sorter.add(key, frees, new Object[0]));
        row.change().taken().forEach(key -> sorter.add(key, takes, new Object[0]));
        return sorter;
    }

    /// Logs the deletions of the displaced rows. The sort is stable, so the entries of one key come
    /// in the order of their turns.
    private void deleteDisplaced(KeySorter sorter) {
        try (sorter) {
            ByteSlice taken = null;
            for (KeyMerge entry = sorter.sorted(); entry.next(); ) {
                Cancellation.step();
                ByteReader in = new ByteReader(entry.value());
                int turn = in.getVarInt();
                if (!in.getBoolean()) {
                    taken = entry.key();
                } else if (entry.key().equals(taken) && !displaced.get(turn)) {
                    displaced.set(turn);
                    capture.deleted(in.getRaw(in.remaining()));
                }
            }
        }
    }

    private void endRound() {
        begun = 0;
        finished = 0;
        newest = null;
        displaced.clear();
        if (insertions != null) {
            for (@Nullable Object[] row : insertions) {
                Cancellation.step();
                capture.inserted((ByteSlice) Check.present(row[0], "an insertion has a row"));
            }
            insertions.close();
            insertions = null;
        }
    }
}
