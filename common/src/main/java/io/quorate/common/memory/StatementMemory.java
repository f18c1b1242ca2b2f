package io.quorate.common.memory;

import io.quorate.common.memory.MemoryAccount.Reservation;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the running statement holds outside its operators: its syntax tree and plan, folded constants, and values
/// in flight. Like a cancellation it is bound to the thread, so the parser and functions need no parameter for it.
/// Outside [#call] the static methods do nothing. They throw 53200 or 54000.
///
/// When a value becomes garbage is not known, so values are counted by their peak until the request ends.
public final class StatementMemory {
    /// Values and rows below this size are not counted.
    public static final int LARGE_BYTES = 8 << 10;

    /// The bound, planned and compiled forms of a simple expression.
    public static final int EXPRESSION_BYTES = 128;

    private static final ScopedValue<StatementMemory> CURRENT = ScopedValue.newInstance();

    private final Reservation syntax;
    private final Reservation plan;
    private final Reservation peak;
    private final PageMemory pages;
    private final MemoryClaim claim;
    private long pinnedBytes;

    /// The large arguments of open calls. Each is pinned once, however many calls pass it on.
    private final Set<Object> arguments = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /// The peak of the innermost running statement, pinned bytes included.
    private long innerPeakBytes;

    public StatementMemory(MemoryAccount account) {
        this(account, null);
    }

    /// @param sessionState takes over the charge of a cursor that stays open
    public StatementMemory(MemoryAccount account, @Nullable MemoryAccount sessionState) {
        pages = new PageMemory(account.pool(), sessionState == null ? null : sessionState.pool());
        claim = account.claim();
        syntax = account.open("the statement");
        plan = account.open("the statement's plan");
        peak = account.open("a row or value");
    }

    /// Runs a request with this as the thread's statement memory.
    public <T> T call(Supplier<T> request) {
        try {
            return binding().call(request::get);
        } finally {
            endRequest();
        }
    }

    /// Returns the binding of [#call], for a caller that binds other scoped values in the same
    /// step. That caller must call [#endRequest] after each request.
    public ScopedValue.Carrier binding() {
        return ScopedValue.where(CURRENT, this);
    }

    /// Stops counting the values of the request that has ended.
    public void endRequest() {
        pinnedBytes = 0;
        innerPeakBytes = 0;
        arguments.clear();
        peak.release();
    }

    /// The tokens and the syntax tree of the text that was sent.
    public Reservation syntax() {
        return syntax;
    }

    /// Bound expressions, their compiled forms and folded constants.
    public Reservation plan() {
        return plan;
    }

    public long peakBytes() {
        return peak.bytes();
    }

    /// Returns a mark for [#forgetSince].
    public long mark() {
        return innerPeakBytes;
    }

    /// Notes that the values computed since the mark are garbage, unless they are pinned.
    public void forgetSince(long mark) {
        innerPeakBytes = mark;
    }

    /// Pins the peak of the running statement, whose values stay alive while it calls a routine. Returns the bytes for
    /// [#resume].
    public long suspend() {
        long bytes = Math.max(0, innerPeakBytes - pinnedBytes);
        pinnedBytes += bytes;
        return bytes;
    }

    public void resume(long suspendedBytes) {
        innerPeakBytes = pinnedBytes;
        pinnedBytes -= suspendedBytes;
    }

    /// Returns the room for the pages of the running statement's scans.
    public static PageMemory pages() {
        return CURRENT.isBound() ? CURRENT.get().pages : PageMemory.UNLIMITED;
    }

    /// Returns the claim of the running statement's transaction.
    public static MemoryClaim claim() {
        return CURRENT.isBound() ? CURRENT.get().claim : MemoryClaim.NONE;
    }

    /// Precedes a [#need] for a value that is not allocated yet. The statement then waits for its
    /// turn without holding the value's bytes.
    public static void awaitRoomFor(long bytes) {
        if (bytes >= LARGE_BYTES && CURRENT.isBound()) {
            StatementMemory memory = CURRENT.get();
            long moreBytes = memory.pinnedBytes + bytes - memory.peak.bytes();
            if (moreBytes > 0) {
                memory.claim.awaitRoom(moreBytes);
            }
        }
    }

    public static void addToSyntax(long bytes) {
        if (CURRENT.isBound()) {
            CURRENT.get().syntax.grow(bytes);
        }
    }

    public static void addToPlan(long bytes) {
        if (CURRENT.isBound()) {
            CURRENT.get().plan.grow(bytes);
        }
    }

    /// What was added to the current plan so far.
    public static long planBytes() {
        return CURRENT.isBound() ? CURRENT.get().plan.bytes() : 0;
    }

    /// The statement needs this much for a moment, on top of what is pinned.
    public static void need(long bytes) {
        if (bytes >= LARGE_BYTES && CURRENT.isBound()) {
            CURRENT.get().raisePeak(bytes);
        }
    }

    /// Lowers the peak to these bytes and the pinned ones. For a request that goes on for long, at a
    /// point where it holds no more.
    public static void releaseBeyond(long bytes) {
        if (CURRENT.isBound()) {
            StatementMemory memory = CURRENT.get();
            memory.peak.resize(Math.min(memory.peak.bytes(), memory.pinnedBytes + bytes));
            memory.innerPeakBytes = Math.min(memory.innerPeakBytes, memory.peak.bytes());
        }
    }

    /// A value stays alive while others are computed, until [#unpin].
    public static void pin(long bytes) {
        if (CURRENT.isBound()) {
            StatementMemory memory = CURRENT.get();
            memory.raisePeak(bytes);
            memory.pinnedBytes += bytes;
        }
    }

    public static void unpin(long bytes) {
        if (bytes > 0 && CURRENT.isBound()) {
            CURRENT.get().pinnedBytes -= bytes;
        }
    }

    /// Notes that a call has pinned an argument, until [#removeArgument].
    public static void addArgument(Object value) {
        if (CURRENT.isBound()) {
            CURRENT.get().arguments.add(value);
        }
    }

    public static void removeArgument(Object value) {
        if (CURRENT.isBound()) {
            CURRENT.get().arguments.remove(value);
        }
    }

    /// Whether an open call has pinned this very object.
    public static boolean isArgument(@Nullable Object value) {
        return CURRENT.isBound() && CURRENT.get().arguments.contains(value);
    }

    private void raisePeak(long bytes) {
        peak.growTo(pinnedBytes + bytes);
        innerPeakBytes = Math.max(innerPeakBytes, pinnedBytes + bytes);
    }
}
