package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.format.VersionKey;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches the history of one key at a time. It opens a cursor on a generation when a search first
/// needs that. For one thread; close it before the snapshot.
final class KeyHistory implements AutoCloseable {
    /// The limit of [#trend] in either direction. This many searches undo a trend.
    private static final int TREND_MAX = 2;

    private final VersionSnapshot snapshot;
    private final KeyRange versionKeys;
    private final List<Generation> generations;

    /// By the position of their generations.
    private final @Nullable Cursor[] cursors;

    /// Where the last searches ended: positive in the generation of the timestamp that they read,
    /// and negative in that of their key's newest commit.
    private int trend;

    /// @param versionKeys the version prefixes of two user keys, between which all searches lie
    KeyHistory(VersionSnapshot snapshot, KeyRange versionKeys) {
        this.snapshot = snapshot;
        this.versionKeys = versionKeys;
        generations = snapshot.generations().all();
        cursors = new Cursor[generations.size()];
    }

    /// Returns the entry of a key's last change up to a timestamp, or null if there is none.
    ///
    /// Any generation since that timestamp may hold it. The search ends at a version that was replaced
    /// after the timestamp, so it begins with the generation in which that most likely happened. The
    /// next one is that of the newest commit, which is right for a key that has changed only once.
    /// The keys of one read tend to change alike, so the ends of earlier searches overrule the estimate.
    ///
    /// @param since at most `at`. A deletion before it may be reported as no change
    /// @param newestCommit of the key's newest change
    @Nullable ByteSlice changeAt(
            ByteSlice prefix, Timestamp since, Timestamp at, Timestamp newestCommit) {
        int oldest = positionOf(since);
        int ofRead = positionOf(at);
        int ofNewest = Math.max(ofRead, positionOf(newestCommit));
        int likely =
                trend > 0
                        ? ofRead
                        : trend < 0 ? ofNewest : positionOf(likelyReplacement(at, newestCommit));
        ByteSlice target = VersionKey.withTimestamp(prefix, at);
        ByteSlice latest = null;
        for (int position : searchOrder(oldest, likely, ofNewest)) {
            Cursor cursor = cursor(position, prefix);
            cursor.seek(target);
            ByteSlice entry = KeyRecords.firstChange(cursor, prefix, oldest == cursors.length - 1);
            if (entry == null) {
                continue;
            }
            if (cursor instanceof GenerationCursor found && found.replacedAt().isAfter(at)) {
                noteEnd(position, ofRead, ofNewest);
                return entry;
            }
            if (latest == null
                    || NewestSection.commit(entry).isAfter(NewestSection.commit(latest))) {
                latest = entry;
            }
        }
        return latest;
    }

    /// Returns a cursor that has all records of a key from a timestamp on. It has to be sought next,
    /// and must not be closed.
    Cursor recordsSince(ByteSlice prefix, Timestamp oldest) {
        int position = positionOf(oldest);
        Cursor union = cursor(position, prefix);
        while (++position < cursors.length) {
            union = UnionCursor.preferringNewer(union, cursor(position, prefix));
        }
        return union;
    }

    @Override
    public void close() {
        for (Cursor cursor : cursors) {
            if (cursor != null) {
                cursor.close();
            }
        }
    }

    /// Moves the trend towards the generation in which a search ended.
    private void noteEnd(int position, int ofRead, int ofNewest) {
        if (ofRead != ofNewest) {
            int step = position == ofRead ? 1 : position == ofNewest ? -1 : -Integer.signum(trend);
            trend = Math.clamp((long) trend + step, -TREND_MAX, TREND_MAX);
        }
    }

    /// Returns the positions from `oldest` on, with two of them first.
    private int[] searchOrder(int oldest, int first, int second) {
        int[] order = new int[cursors.length - oldest];
        int count = 0;
        order[count++] = first;
        if (second != first) {
            order[count++] = second;
        }
        for (int position = oldest; position < cursors.length; position++) {
            if (position != first && position != second) {
                order[count++] = position;
            }
        }
        return order;
    }

    /// Estimates a key's first commit after a timestamp. The age of its newest commit is taken for
    /// the interval between its commits.
    private Timestamp likelyReplacement(Timestamp at, Timestamp newestCommit) {
        if (!at.isBefore(newestCommit)) {
            return at;
        }
        long age = Math.max(0, snapshot.newestWritten().value() - newestCommit.value());
        return new Timestamp(at.value() + Math.min(age, newestCommit.value() - at.value()));
    }

    private int positionOf(Timestamp oldest) {
        return snapshot.generations().firstSince(oldest);
    }

    private Cursor cursor(int position, ByteSlice prefix) {
        Cursor cursor = cursors[position];
        if (cursor == null) {
            Generation generation = generations.get(position);
            cursor =
                    generation.isFirst()
                            ? new KeyCursor(
                                    snapshot.stored(), versionKeys.start(), versionKeys.end())
                            : snapshot.cursorOf(generation, versionKeys, 0);
            cursors[position] = cursor;
        }
        return cursor instanceof KeyCursor swept ? swept.of(prefix) : cursor;
    }
}
