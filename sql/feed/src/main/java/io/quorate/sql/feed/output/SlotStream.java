package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.feed.slot.SlotStatistics;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Streams a slot: wraps the [Decoder]'s messages, sends keepalives, and stores what the consumer confirms.
public final class SlotStream implements ChangeStream {
    /// How often a stream that has caught up reads the log.
    private static final long POLL_NANOS = 50_000_000L;

    /// It reads this far behind the present, where most commits have removed their locks.
    private static final long LAG_MILLIS = 20;

    private static final long SAVE_NANOS = 200_000_000L;
    private static final long KEEPALIVE_NANOS = 1_000_000_000L;

    /// The length of a standby status update.
    private static final int STATUS_BYTES = 34;

    private final Env env;
    private final ChangeLog log;
    private final Decoder decoder;
    private final Owner owner;
    private final long timeoutNanos;
    private final LongAdder sentTransactions;

    private long confirmed;
    private long saved;
    private long savedNanos;
    private long unsavedTransactions;
    private long unsavedBytes;
    private SlotStatistics.@Nullable Feedback feedback;

    /// True at first, which clears the feedback of the slot's previous stream.
    private boolean hasUnsavedStatistics = true;

    /// The decoder's position when [#next] was last called.
    private volatile long returnedUntil;

    private long keepaliveNanos;
    private long heardNanos;
    private long checkedNanos;
    private long pollNanos;
    private boolean isKeepaliveDue = true;
    private boolean hasSentSinceKeepalive;
    private boolean hasAskedForReply;

    /// The session that holds the slot.
    public interface Owner {
        /// Throws if the slot or a publication is gone, or the session may no longer read them.
        void check();

        /// @param report counts from the previous one
        void save(long confirmed, long sent, SlotStatistics report);

        void release();
    }

    /// @param timeoutMillis how long the consumer may be silent; 0 for no limit
    public SlotStream(Env env, ChangeLog log, Decoder decoder, Owner owner, long timeoutMillis) {
        this.env = env;
        this.log = log;
        this.decoder = decoder;
        this.owner = owner;
        timeoutNanos = timeoutMillis * 1_000_000;
        sentTransactions = env.metrics().counter("quorate_sql_replication_transactions_sent_total");
        long now = env.clock().nanos();
        savedNanos = now - KEEPALIVE_NANOS;
        keepaliveNanos = now;
        checkedNanos = now;
        heardNanos = now;
        pollNanos = now;
        returnedUntil = decoder.position();
    }

    @Override
    public @Nullable PiecedBytes next() {
        // The stream is one request, which would otherwise be charged for its largest row to its
        // end.
        if (!decoder.hasReadyMessage()) {
            StatementMemory.releaseBeyond(decoder.batchBytes());
        }
        returnedUntil = decoder.position();
        long now = env.clock().nanos();
        tendSlot(now);
        boolean asksForReply =
                timeoutNanos > 0 && !hasAskedForReply && now - heardNanos > timeoutNanos / 2;
        if (isKeepaliveDue || asksForReply || now - keepaliveNanos >= KEEPALIVE_NANOS) {
            return keepalive(asksForReply, now);
        }
        if (hasAskedForReply && now - heardNanos > timeoutNanos) {
            throw timedOut();
        }
        if (decoder.isDrained() && now - pollNanos >= 0) {
            long limit = log.readable() - Lsn.of(LAG_MILLIS);
            boolean hasRead = decoder.fetch(limit);
            pollNanos =
                    hasRead && decoder.fetchedUntil() < limit
                            ? now
                            : env.clock().nanos() + POLL_NANOS;
        }
        Decoder.Message message = decoder.next();
        if (message != null) {
            return data(message);
        }
        // A subscriber acts on a position when it has caught up.
        return decoder.isDrained() && hasSentSinceKeepalive ? keepalive(false, now) : null;
    }

    @Override
    public void whileBlocked() {
        long now = env.clock().nanos();
        tendSlot(now);
        if (timeoutNanos > 0 && now - heardNanos > timeoutNanos) {
            throw timedOut();
        }
    }

    private void tendSlot(long now) {
        Cancellation.check();
        if ((confirmed > saved && now - savedNanos >= SAVE_NANOS)
                || (hasUnsavedStatistics && now - savedNanos >= KEEPALIVE_NANOS)) {
            save();
        }
        if (now - checkedNanos >= KEEPALIVE_NANOS) {
            owner.check();
            checkedNanos = now;
        }
    }

    private static QuorateException timedOut() {
        return new QuorateException(
                ErrorCode.CONNECTION_FAILURE,
                "terminating walsender process due to replication timeout");
    }

    @Override
    public long pauseNanos() {
        return decoder.isDrained() ? Math.max(0, pollNanos - env.clock().nanos()) : 0;
    }

    private PiecedBytes data(Decoder.Message message) {
        hasSentSinceKeepalive = true;
        hasUnsavedStatistics = true;
        unsavedBytes += message.data().length();
        if (message.isCommit()) {
            unsavedTransactions++;
            sentTransactions.increment();
        }
        ByteWriter out = new ByteWriter(message.data().buffer().length() + 1 + 3 * Long.BYTES);
        out.putByte('w');
        out.putLong(message.lsn());
        // Consumers take the end of the log for a position that they have received.
        out.putLong(message.lsn());
        out.putLong(DateTimes.fromWallMillis(env.clock().wallMillis()));
        PiecedBytes data = new PiecedBytes(out);
        data.append(message.data());
        return data;
    }

    private PiecedBytes keepalive(boolean asksForReply, long now) {
        if (asksForReply) {
            // The time in which nobody read the consumer's messages does not count against it.
            hasAskedForReply = true;
            heardNanos = now - timeoutNanos / 2;
        }
        isKeepaliveDue = false;
        hasSentSinceKeepalive = false;
        keepaliveNanos = now;
        return PiecedBytes.of(keepaliveAt(decoder.position(), asksForReply));
    }

    @Override
    public ByteSlice interimKeepalive() {
        return keepaliveAt(returnedUntil, false);
    }

    private ByteSlice keepaliveAt(long position, boolean asksForReply) {
        ByteWriter out = new ByteWriter();
        out.putByte('k');
        out.putLong(position);
        out.putLong(DateTimes.fromWallMillis(env.clock().wallMillis()));
        out.putBoolean(asksForReply);
        return out.intoSlice();
    }

    @Override
    public void receive(ByteSlice message) {
        heardNanos = env.clock().nanos();
        hasAskedForReply = false;
        if (message.length() >= STATUS_BYTES && message.get(0) == 'r') {
            // After the kind come the written, flushed and applied positions.
            long flushed = message.getLong(1 + Long.BYTES);
            confirmed = Math.max(confirmed, Math.min(flushed, decoder.position()));
            feedback =
                    new SlotStatistics.Feedback(
                            Math.min(message.getLong(1), decoder.position()),
                            Math.min(message.getLong(1 + 2 * Long.BYTES), decoder.position()),
                            DateTimes.fromWallMillis(env.clock().wallMillis()));
            hasUnsavedStatistics = true;
            isKeepaliveDue |= message.get(STATUS_BYTES - 1) != 0;
        } else if (message.isEmpty() || message.get(0) != 'h') {
            // 'h' is a physical standby's feedback on its snapshots.
            throw new QuorateException(ErrorCode.PROTOCOL_VIOLATION, "invalid standby message");
        }
    }

    private void save() {
        owner.save(
                confirmed,
                decoder.position(),
                new SlotStatistics(unsavedTransactions, unsavedBytes, feedback));
        unsavedTransactions = 0;
        unsavedBytes = 0;
        hasUnsavedStatistics = false;
        saved = confirmed;
        savedNanos = env.clock().nanos();
    }

    @Override
    public void close() {
        try {
            if (confirmed > saved || unsavedBytes > 0) {
                Cancellation.ignore(this::save);
            }
        } finally {
            owner.release();
        }
    }
}
