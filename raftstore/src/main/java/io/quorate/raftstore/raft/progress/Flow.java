package io.quorate.raftstore.raft.progress;

import io.quorate.common.check.Check;
import java.util.ArrayDeque;

/// How the leader is feeding one member. Each kind holds only its own state, which ends with it.
sealed interface Flow {
    /// The index that the next append would follow, unless the member has acknowledged more.
    long position();

    Allowance allowance();

    /// Stop-and-wait: tests the guess that the logs agree at `position`.
    record Probe(long position, boolean awaitsReply) implements Flow {
        @Override
        public Allowance allowance() {
            return awaitsReply ? Allowance.NOTHING : Allowance.ENTRIES;
        }
    }

    /// A snapshot that ends at `position` is in transit.
    record SnapshotTransfer(long position) implements Flow {
        @Override
        public Allowance allowance() {
            return Allowance.NOTHING;
        }
    }

    /// A sliding window. Each append takes credit, and a cumulative acknowledgement returns it.
    final class Pipeline implements Flow {
        private record Sent(long lastIndex, long bytes) {}

        private final ArrayDeque<Sent> unacknowledged = new ArrayDeque<>(2);
        private final int appendsMax;

        /// Negative when the last append was larger than the credit left.
        private long creditBytes;

        private boolean repliedSinceSend;

        Pipeline(int appendsMax, long bytesMax) {
            this.appendsMax = appendsMax;
            this.creditBytes = bytesMax;
        }

        @Override
        public long position() {
            return unacknowledged.isEmpty() ? 0 : unacknowledged.getLast().lastIndex();
        }

        /// A closed window would stay closed if all of its appends were lost, so each reply buys an empty append.
        @Override
        public Allowance allowance() {
            if (isOpen()) {
                return Allowance.ENTRIES;
            }
            return repliedSinceSend ? Allowance.EMPTY_APPEND : Allowance.NOTHING;
        }

        void sent(long previous, int entries, long bytes) {
            repliedSinceSend = false;
            if (entries > 0) {
                Check.that(isOpen(), "entries are sent only while the window is open");
                unacknowledged.add(new Sent(previous + entries, bytes));
                creditBytes -= bytes;
            }
        }

        void replied(long match) {
            while (!unacknowledged.isEmpty() && unacknowledged.getFirst().lastIndex() <= match) {
                creditBytes += unacknowledged.removeFirst().bytes();
            }
            repliedSinceSend = !isOpen();
        }

        int size() {
            return unacknowledged.size();
        }

        private boolean isOpen() {
            return creditBytes > 0 && size() < appendsMax;
        }
    }
}
