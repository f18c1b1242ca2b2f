package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A cursor that jumps the spans which are dead for its reader, and finds new ones.
///
/// The engine steps over its tombstones within one move, unseen. So the cursor below gives up after a few, and a second
/// one, bounded by the next span, takes the detour. It moves over user keys, in one direction.
public final class SkippingCursor implements AutoCloseable {
    /// Some 20 µs.
    private static final int TOMBSTONES_MAX = 256;

    /// Two jumps in one run are worth joining their spans.
    private static final int JUMP_COST = DeadRun.COST_MIN / 2;

    private final VersionSnapshot snapshot;
    private final Layout layout;
    private final ByteSlice lower;
    private final @Nullable ByteSlice upper;
    private final SpanSet spans;
    private final Timestamp read;
    private final boolean reverse;
    private final DeadSpans.@Nullable Reader reader;
    private final @Nullable DeadRun run;
    private final Cursor quick;
    private @Nullable Cursor detour;

    /// The one of the two that stands on the current record; null where there is none.
    private @Nullable Cursor current;

    /// No dead span lies between these, and the current record does; null for no bound.
    private @Nullable ByteSlice clearFrom;

    private @Nullable ByteSlice clearTo;
    private Timestamp newestSkipped = Timestamp.ZERO;

    /// Of the jumps and detours since the last key was reported.
    private int gapCost;

    private long deadKeys;

    SkippingCursor(
            VersionSnapshot snapshot,
            Layout layout,
            KeyRange bounds,
            SpanSet spans,
            Timestamp read,
            boolean reverse,
            DeadSpans.@Nullable Reader reader) {
        this.snapshot = snapshot;
        this.layout = layout;
        this.lower = bounds.start();
        this.upper = bounds.end();
        this.spans = spans;
        this.read = read;
        this.reverse = reverse;
        this.reader = reader;
        run = reader == null ? null : new DeadRun(layout, reverse, reader);
        quick = layout.open(snapshot, bounds, TOMBSTONES_MAX);
    }

    /// To the first record in the scan's direction.
    public void begin() {
        beginAt(reverse ? upper : lower);
    }

    /// To the first record from a place between two user keys on, in the scan's direction.
    public void beginAt(@Nullable ByteSlice edge) {
        if (run != null) {
            run.end();
        }
        gapCost = 0;
        if (reverse) {
            backwards(edge);
        } else {
            forwards(Check.present(edge, "keys have a lower bound"));
        }
        noteGap(edge);
    }

    /// Moves to the next key in the scan's direction.
    ///
    /// @param key the current key
    /// @param deadSince the current key's newest change, if that is a deletion which the reader sees; else null
    public void pass(ByteSlice key, @Nullable Timestamp deadSince) {
        if (reverse) {
            previous(key);
        } else {
            next(key);
        }
        if (run == null) {
            return;
        }
        if (deadSince == null) {
            run.end();
        } else {
            deadKeys++;
            run.extend(edge(key, reverse), edge(key, !reverse), deadSince, 1);
        }
        if (gapCost > 0) {
            noteGap(edge(key, !reverse));
        }
    }

    /// To the next lock in the scan's direction.
    public void passLock() {
        pass(key(), null);
    }

    /// No record in the spans jumped so far is newer.
    public Timestamp newestSkipped() {
        return newestSkipped;
    }

    private static ByteSlice edge(ByteSlice key, boolean isUpper) {
        return isUpper ? key.successor() : key;
    }

    private void noteGap(@Nullable ByteSlice near) {
        if (run != null && gapCost > 0 && near != null) {
            ByteSlice bound = reverse ? lower : upper;
            ByteSlice far = valid() ? edge(key(), reverse) : bound;
            if (far != null) {
                run.extend(near, far, newestSkipped, gapCost);
            }
        }
        gapCost = 0;
    }

    public boolean valid() {
        return current != null;
    }

    public ByteSlice key() {
        return standing().key();
    }

    public ByteSlice value() {
        return standing().value();
    }

    private Cursor standing() {
        return Check.present(current, "a cursor is asked only where it stands");
    }

    private void next(ByteSlice left) {
        if (current != quick) {
            forwards(left.successor());
            return;
        }
        quick.next();
        if (!quick.valid() || (clearTo != null && quick.key().compareTo(clearTo) >= 0)) {
            ByteSlice onward = landForwards(left.successor());
            if (onward != null) {
                forwards(onward);
            }
        }
    }

    private void previous(ByteSlice left) {
        if (current != quick) {
            backwards(left);
            return;
        }
        quick.previous();
        if (!quick.valid() || (clearFrom != null && quick.key().compareTo(clearFrom) < 0)) {
            ByteSlice onward = landBackwards(left);
            if (onward != null) {
                backwards(onward);
            }
        }
    }

    /// To the first record at or after a key.
    private void forwards(ByteSlice target) {
        ByteSlice from = target.compareTo(lower) < 0 ? lower : target;
        while (from != null) {
            from = jumpForwards(from);
            if (upper != null && from.compareTo(upper) >= 0) {
                current = null;
                return;
            }
            quick.seek(from);
            from = landForwards(from);
        }
    }

    /// To the last record below a key; null for the end of all keys.
    private void backwards(@Nullable ByteSlice target) {
        ByteSlice to =
                target == null || (upper != null && target.compareTo(upper) > 0) ? upper : target;
        do {
            to = to == null ? null : jumpBackwards(to);
            if (to != null && to.compareTo(lower) <= 0) {
                current = null;
                return;
            }
            if (to == null || to.equals(upper)) {
                quick.seekToLast();
            } else {
                quick.seekForPrevious(to);
                if (quick.valid() && quick.key().equals(to)) {
                    quick.previous();
                }
            }
            to = landBackwards(to);
        } while (to != null);
    }

    private ByteSlice jumpForwards(ByteSlice from) {
        ByteSlice at = from;
        for (int i = spans.firstEndingAfter(from); i < spans.size(); i++) {
            Span span = spans.get(i);
            if (span.from.compareTo(at) > 0 || !use(span)) {
                break;
            }
            at = span.to;
        }
        gapCost += at.equals(from) ? 0 : JUMP_COST;
        return at;
    }

    private ByteSlice jumpBackwards(ByteSlice to) {
        ByteSlice at = to;
        for (int i = spans.lastBeginningBefore(to); i >= 0; i--) {
            Span span = spans.get(i);
            if (span.to.compareTo(at) < 0 || !use(span)) {
                break;
            }
            at = span.from;
        }
        gapCost += at.equals(to) ? 0 : JUMP_COST;
        return at;
    }

    private boolean use(Span span) {
        if (reader == null || !span.isDeadAt(read)) {
            return false;
        }
        span.used = reader.number;
        newestSkipped = Timestamp.max(newestSkipped, span.since);
        return true;
    }

    /// After `quick` has moved to the first record at or after `from`. Null if the move is over, else where it goes on.
    private @Nullable ByteSlice landForwards(ByteSlice from) {
        if (quick.valid()) {
            current = quick;
            return isClear() ? null : quick.key();
        }
        current = null;
        if (!quick.gaveUp()) {
            return null;
        }
        int index = spans.firstEndingAfter(from);
        while (index < spans.size() && !spans.get(index).isDeadAt(read)) {
            index++;
        }
        ByteSlice span = index < spans.size() ? spans.get(index).from : null;
        if (span != null && span.compareTo(from) <= 0) {
            return from;
        }
        ByteSlice limit =
                span != null && (upper == null || span.compareTo(upper) < 0) ? span : null;
        Cursor patient = takeDetour(from, limit == null ? upper : limit);
        patient.seekToFirst();
        current = patient.valid() ? patient : null;
        return valid() ? null : limit;
    }

    /// As [#landForwards], to the last record below `to`.
    private @Nullable ByteSlice landBackwards(@Nullable ByteSlice to) {
        if (quick.valid()) {
            current = quick;
            return isClear() ? null : quick.key().successor();
        }
        current = null;
        if (!quick.gaveUp()) {
            return null;
        }
        int index = to == null ? spans.size() - 1 : spans.lastBeginningBefore(to);
        while (index >= 0 && !spans.get(index).isDeadAt(read)) {
            index--;
        }
        ByteSlice span = index >= 0 ? spans.get(index).to : null;
        if (span != null && to != null && span.compareTo(to) >= 0) {
            return to;
        }
        ByteSlice limit = span != null && span.compareTo(lower) > 0 ? span : null;
        Cursor patient = takeDetour(limit == null ? lower : limit, to);
        patient.seekToLast();
        current = patient.valid() ? patient : null;
        return valid() ? null : limit;
    }

    private Cursor takeDetour(ByteSlice from, @Nullable ByteSlice to) {
        if (detour != null) {
            detour.close();
            detour = null;
        }
        gapCost += DeadRun.COST_MIN;
        detour = layout.open(snapshot, new KeyRange(from, to), 0);
        return detour;
    }

    /// Whether `quick` stands outside the dead spans. If so, notes how far that holds.
    private boolean isClear() {
        if (spans.size() == 0) {
            return true;
        }
        ByteSlice key = quick.key();
        int index = spans.firstEndingAfter(key);
        Span next = index < spans.size() ? spans.get(index) : null;
        if (next != null && next.from.compareTo(key) <= 0) {
            clearFrom = next.from;
            clearTo = next.to;
            return !next.isDeadAt(read);
        }
        clearFrom = index == 0 ? null : spans.get(index - 1).to;
        clearTo = next == null ? null : next.from;
        return true;
    }

    @Override
    public void close() {
        if (detour != null) {
            detour.close();
        }
        quick.close();
        if (run != null && reader != null) {
            run.end();
            reader.deadKeys.add(deadKeys);
        }
    }
}
