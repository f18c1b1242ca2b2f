package io.quorate.common.memory;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A named limit on bytes. What it holds also counts in its parent. Thread-safe.
///
/// The last eighth is kept for small consumers, so that large ones cannot starve ordinary statements.
public final class MemoryPool {
    private static final long SMALL_CONSUMER_BYTES = 1 << 20;
    private static final Pattern EXCEEDED =
            Pattern.compile(" exceeds the [a-z ]+ limit of \\d+ [KM]iB$");

    private final String name;
    private final long bytesMax;
    private final @Nullable MemoryPool parent;
    private final AtomicLong heldBytes = new AtomicLong();
    private final AtomicLong cachedBytes = new AtomicLong();

    /// The [reserved][PageMemory] bytes of replies that are on their way.
    private final AtomicLong expectedBytes = new AtomicLong();

    /// @param name of the limit, as errors and the manual call it
    public MemoryPool(String name, long bytesMax, @Nullable MemoryPool parent) {
        this.name = name;
        this.bytesMax = bytesMax;
        this.parent = parent;
    }

    long bytesMax() {
        return bytesMax;
    }

    public long heldBytes() {
        return heldBytes.get();
    }

    /// Whether the pool would be at most a third full with these bytes.
    public boolean hasAmpleRoom(long moreBytes) {
        return heldBytes.get() + moreBytes <= bytesMax / 3;
    }

    /// @param consumerBytes what the consumer will hold, these bytes included
    public boolean tryTake(long bytes, long consumerBytes) {
        return takeOrFindFull(bytes, consumerBytes) == null;
    }

    /// As [#tryTake]. Throws 54000 if the consumer alone exceeds a limit, and 53200 if others hold the rest.
    ///
    /// @param what needs the memory, for the error
    public void take(long bytes, long consumerBytes, String what) {
        MemoryPool full = takeOrFindFull(bytes, consumerBytes);
        if (full != null) {
            throw full.refusal(consumerBytes, what);
        }
    }

    /// Counts bytes that are allocated already, even beyond the limit.
    public void force(long bytes) {
        for (MemoryPool pool = this; pool != null; pool = pool.parent) {
            pool.heldBytes.addAndGet(bytes);
        }
    }

    /// Counts the growth of a cache against this limit alone, even beyond it. Negative bytes release.
    public void addCached(long bytes) {
        cachedBytes.addAndGet(bytes);
        heldBytes.addAndGet(bytes);
    }

    public long cachedBytes() {
        return cachedBytes.get();
    }

    public void release(long bytes) {
        force(-bytes);
    }

    /// Adds to the expected bytes, unless those and the held bytes would exceed a threshold.
    boolean tryExpect(long bytes, long thresholdBytes) {
        if (expectedBytes.addAndGet(bytes) + heldBytes.get() <= thresholdBytes) {
            return true;
        }
        endExpecting(bytes);
        return false;
    }

    void endExpecting(long bytes) {
        expectedBytes.addAndGet(-bytes);
    }

    private @Nullable MemoryPool takeOrFindFull(long bytes, long consumerBytes) {
        long held;
        do {
            held = heldBytes.get();
            if (bytes > limitFor(consumerBytes) - held) {
                return this;
            }
        } while (!heldBytes.compareAndSet(held, held + bytes));
        MemoryPool full = parent == null ? null : parent.takeOrFindFull(bytes, consumerBytes);
        if (full != null) {
            heldBytes.addAndGet(-bytes);
        }
        return full;
    }

    private long limitFor(long consumerBytes) {
        return consumerBytes <= SMALL_CONSUMER_BYTES ? bytesMax : bytesMax - bytesMax / 8;
    }

    private QuorateException refusal(long consumerBytes, String what) {
        long limit = limitFor(consumerBytes);
        if (consumerBytes > limit) {
            return exceeded(what, name, limit);
        }
        return new QuorateException(
                        ErrorCode.OUT_OF_MEMORY,
                        "out of memory for " + what + ": " + describe(name, limit) + " is reached")
                .withHint(
                        "Retry when other work has ended, ask for less at once, or raise QUORATE_HEAP.");
    }

    /// The error for something that does not fit a limit even on an idle node: 54000.
    public static QuorateException exceeded(String what, String limitName, long bytesMax) {
        return new QuorateException(
                ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                what + " exceeds " + describe(limitName, bytesMax));
    }

    /// Returns whether an error is one of [#exceeded], perhaps from another server.
    public static boolean isExceeded(QuorateException error) {
        return error.sqlState().equals(ErrorCode.PROGRAM_LIMIT_EXCEEDED.sqlState())
                && EXCEEDED.matcher(error.message()).find();
    }

    private static String describe(String limitName, long bytes) {
        String size = bytes >= 1 << 20 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
        return "the " + limitName + " limit of " + size;
    }
}
