package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.Deadline;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.command.ResolveLockCommand;
import java.util.List;

/// Settles the locks that one transaction left in a range, however many there are: some at a time, each
/// time one entry of the log, so that nobody waits for long behind it.
record Settling(ReadPipeline reads, WritePipeline writes) {
    private static final int LOCKS_PER_ENTRY = 2_048;

    /// Goes on until half of the time is used up.
    RegionReply run(RegionRequest.ResolveRange request, Deadline deadline) {
        long enoughNanos = deadline.leftNanos() / 2;
        ByteSlice at = request.range().start();
        long settled = 0;
        while (true) {
            KeyRange rest = new KeyRange(at, request.range().end());
            RegionReply found =
                    reads.locksOf(
                            request.header(), rest, request.start(), LOCKS_PER_ENTRY, deadline);
            if (!(found instanceof RegionReply.Locks(_, List<LockInfo> locks))) {
                return found;
            }
            if (!locks.isEmpty()) {
                RegionReply reply = settle(request, locks, deadline);
                if (!(reply instanceof RegionReply.Done done)) {
                    return reply;
                }
                if (done.error() != null) {
                    return new RegionReply.Resolved(done.error(), settled, null);
                }
                settled += locks.size();
            }
            if (!LockPage.of(locks, LOCKS_PER_ENTRY).isFull()) {
                return new RegionReply.Resolved(null, settled, null);
            }
            at = locks.getLast().key().successor();
            if (deadline.leftNanos() <= enoughNanos) {
                return new RegionReply.Resolved(null, settled, at);
            }
        }
    }

    private RegionReply settle(
            RegionRequest.ResolveRange request, List<LockInfo> locks, Deadline deadline) {
        List<ByteSlice> keys = locks.stream().map(LockInfo::key).toList();
        RegionRequest.ResolveLock some =
                new RegionRequest.ResolveLock(
                        request.header(), keys, request.start(), request.commit());
        return writes.run(request.header(), new ResolveLockCommand(some), deadline);
    }
}
