package io.quorate.embedded;

import io.quorate.pgwire.CommitFaults;
import java.util.concurrent.atomic.AtomicInteger;

/// How many of the cluster's next commits are to fail in each way.
final class ArmedFaults implements CommitFaults {
    final AtomicInteger conflicts = new AtomicInteger();
    final AtomicInteger lostReplies = new AtomicInteger();

    @Override
    public boolean conflicts() {
        return take(conflicts);
    }

    @Override
    public boolean losesReply() {
        return take(lostReplies);
    }

    private static boolean take(AtomicInteger count) {
        return count.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }
}
