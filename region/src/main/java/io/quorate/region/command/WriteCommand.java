package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request that may write.
public interface WriteCommand {
    /// The keys it reads and writes: it runs under their latches.
    List<ByteSlice> keys();

    /// Whether it writes no other keys than its [#keys].
    default boolean latchesAllKeys() {
        return true;
    }

    Outcome evaluate(MvccReader reader);

    /// When the transaction started for which this locks keys or writes versions; null for a command that
    /// only ends what is there.
    default @Nullable Timestamp opensFor() {
        return null;
    }

    /// The answer to a transaction that may not do so any more.
    default RegionReply.Answer refused(KeyError.TooOld error) {
        throw Check.unreachable("this command opens nothing, and is not refused: " + error);
    }

    /// The answer where the region's safe point has passed the transaction; null where the command may
    /// run.
    default RegionReply.@Nullable Answer refusalAt(Timestamp safePoint) {
        Timestamp start = opensFor();
        return start != null && start.isBefore(safePoint)
                ? refused(new KeyError.TooOld(safePoint))
                : null;
    }

    /// Of a command whose answer may be given once a majority confirms the leader, before what it
    /// writes is durable: as of when the answer holds. Whoever builds on it checks at commit that
    /// nobody wrote since then. Null where the answer waits.
    default @Nullable Timestamp earlyAnswerAsOf() {
        return null;
    }

    /// Whether a reply may be sent before the pending entries of its keys are applied, because it
    /// also holds without them. A reply that waits for the command's own entry is not asked about.
    ///
    /// @param reader with which the command was evaluated
    default boolean mayAnswerAhead(MvccReader reader, RegionReply.Answer reply) {
        return false;
    }

    /// Returns the row lock under which it prewrites or commits a key; null if it does neither.
    default @Nullable LockInfo lockOn(ByteSlice key) {
        return null;
    }

    /// Whether its reply says that locks are gone for good. The decided locks of its keys are then logged even if it writes
    /// nothing itself: garbage collection may go on to delete the records from which they could be decided again.
    default boolean resolvesLocks() {
        return false;
    }

    /// After [#evaluate]: whether it is a phase of a two-phase commit, whose writes may travel as [TransactionFiles].
    default boolean mayUseFiles() {
        return false;
    }

    /// What is to be written, in one step, and what is answered once it is.
    ///
    /// @param files to be ingested instead of `writes`, which is empty then
    /// @param held what then becomes of the locks that only the leader has
    /// @param freed keys whose waiters are to be woken, besides those whose last stored lock `writes` removes
    /// @param read the command counts as a read at this timestamp: no commit timestamp may be computed up to it
    record Outcome(
            EngineBatch writes,
            @Nullable VersionFiles files,
            List<HeldLocks.Change> held,
            List<ByteSlice> freed,
            Timestamp read,
            RegionReply.Answer reply) {

        public Outcome(
                EngineBatch writes,
                List<HeldLocks.Change> held,
                List<ByteSlice> freed,
                Timestamp read,
                RegionReply.Answer reply) {
            this(writes, null, held, freed, read, reply);
        }

        /// An answer that changes nothing.
        public static Outcome unchanged(RegionReply.Answer reply) {
            return new Outcome(new EngineBatch(), List.of(), List.of(), Timestamp.ZERO, reply);
        }
    }
}
