package io.quorate.sql.regex;

import io.quorate.sql.regex.Dfa.Mode;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The matches of a pattern in a text, from left to right. Of those that start at one position the longest is taken,
/// or the shortest if the pattern is non-greedy. Positions are indexes of the string. Owned by one thread.
public final class Matches {
    private final Search search;
    private final Term root;
    private final int length;

    /// Exactly one of the two finds the ends of matches.
    private final @Nullable Scan scan;

    private final @Nullable Backtracker backtracker;

    /// Where matches start. Trying each position in turn is faster for most patterns, so this is computed only once
    /// that has proved wasteful.
    private @Nullable BitSet starts;

    private @Nullable Captures captures;
    private boolean areCapturesSet;
    private int start;
    private int end;
    private int next;

    /// @param from beyond the length of the text for no match at all
    Matches(Search search, int from) {
        this.search = search;
        this.root = search.automata.root;
        this.length = search.text.length();
        this.scan =
                search.automata.backtracks
                        ? null
                        : search.scan(search.automata.ofRoot(Mode.FORWARD), 0, length);
        this.next = from;
        this.backtracker = search.automata.backtracks ? captures().backtracker() : null;
    }

    /// Moves to the next match, which starts no earlier than the previous one ended.
    public boolean find() {
        int lastStart = search.automata.isAnchoredAtStart ? 0 : length;
        for (int at = candidate(next); at <= lastStart; at = candidate(following(at))) {
            int found = endOfMatch(at);
            if (found != Scan.NONE) {
                start = at;
                end = found;
                next = found == at ? following(at) : found;
                areCapturesSet = root.hasBackReferences || backtracker != null;
                return true;
            }
        }
        next = length + 1;
        return false;
    }

    public int groupCount() {
        return search.automata.groupCount;
    }

    /// Group 0 is the whole match; -1 for a group that took no part.
    public int start(int group) {
        return group == 0 ? start : assignedCaptures().start(group);
    }

    /// As [#start].
    public int end(int group) {
        return group == 0 ? end : assignedCaptures().end(group);
    }

    /// Null for a group that took no part.
    public @Nullable String group(int group) {
        return start(group) < 0 ? null : search.text.substring(start(group), end(group));
    }

    /// The first position from there on at which a match may start; beyond the length if there is none.
    private int candidate(int from) {
        if (scan != null && starts == null && from < length && scan.isRereading(length)) {
            starts = search.allStarts(root);
            if (!root.hasBackReferences) {
                scan.stopAtDeadEnds();
            }
        }
        int found = starts == null ? from : starts.nextSetBit(from);
        return found < 0 ? length + 1 : found;
    }

    private int endOfMatch(int at) {
        if (scan == null) {
            return Objects.requireNonNull(backtracker).match(at);
        }
        scan.restart(at);
        if (!root.hasBackReferences) {
            return root.greed == Term.Greed.SHORTEST ? scan.next() : scan.last();
        }
        BitSet ends = scan.all(at);
        while (!ends.isEmpty()) {
            int candidate = at + Captures.takeBest(ends, root.greed);
            if (captures().assign(at, candidate)) {
                return candidate;
            }
        }
        return Scan.NONE;
    }

    private int following(int position) {
        return position + Character.charCount(search.after(position));
    }

    private Captures assignedCaptures() {
        if (!areCapturesSet) {
            captures().assign(start, end);
            areCapturesSet = true;
        }
        return captures();
    }

    private Captures captures() {
        if (captures == null) {
            captures = new Captures(search);
        }
        return captures;
    }
}
