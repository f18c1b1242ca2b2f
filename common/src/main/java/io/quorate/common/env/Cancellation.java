package io.quorate.common.env;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The wish that some work ends. It holds for all that a thread does inside [#run], through every layer, and for the
/// handlers of the calls that it makes to other nodes: no layer can forget to hand it on.
///
/// Once it is there:
/// - [Promise#await(Env, long)], [Network#call] and [#sleep] end as if their time had passed. So a cancel shows only
///   where a failure could, and no protocol needs a state for it;
/// - [#check], [#step] and [#await] throw QUERY_CANCELED. Whoever tries again after a wait asks one of them, or
///   [#isWanted].
///
/// Threads that are started meanwhile know nothing of it, unless it is [shared][#shared] with them: cleaning up goes on.
public final class Cancellation {
    private static final int STEPS_PER_CHECK = 32;

    private static final ScopedValue<Work> WORK = ScopedValue.newInstance();

    private static final Work UNSTOPPABLE = new Work(new Cancellation(), null);

    private final Promise<String> reason = new Promise<>();
    private final Turn.Pacing pacing;

    public Cancellation() {
        this(Turn.Pacing.NOTHING);
    }

    private Cancellation(Turn.Pacing pacing) {
        this.pacing = pacing;
    }

    /// What one thread does under a cancellation. Owned by that thread.
    private static final class Work {
        private final Cancellation cancellation;
        private final @Nullable Turn turn;
        private int steps;

        Work(Cancellation cancellation, @Nullable Turn turn) {
            this.cancellation = cancellation;
            this.turn = turn;
        }
    }

    /// From any thread, for good; the first call counts.
    ///
    /// @param message of the error that the work ends with
    public void cancel(String message) {
        reason.complete(message);
    }

    public boolean isCancelled() {
        return reason.isDone();
    }

    /// Does work that this cancellation ends, and no other that held before.
    public void run(Env env, Runnable body) {
        ScopedValue.where(WORK, new Work(this, new Turn(env, pacing))).run(body);
    }

    /// As [#run], for work with a result.
    public <T> T call(Env env, Supplier<T> body) {
        return ScopedValue.where(WORK, new Work(this, new Turn(env, pacing))).call(body::get);
    }

    /// As [#call], and binds further scoped values in the same step. A nested scope adds several
    /// frames, which a virtual thread saves and restores at each wait.
    public <T> T callWith(Env env, ScopedValue.Carrier bindings, Supplier<T> body) {
        return bindings.where(WORK, new Work(this, new Turn(env, pacing))).call(body::get);
    }

    /// As [#call], but the calling thread's cancellation ends the work too.
    public <T> T callNested(Env env, Supplier<T> body) {
        Promise<String> outer = work().cancellation.reason;
        Consumer<String> forward = this::cancel;
        outer.whenDone(forward);
        try {
            return call(env, body);
        } finally {
            outer.removeListener(forward);
        }
    }

    /// Does bulk work that blocks no statement, under the calling thread's cancellation. The work
    /// pauses in [#check] and at its end while statements need the machine.
    public static <T> T callAsMaintenance(Env env, Supplier<T> body) {
        return callPaced(env, Turn.Pacing.ELAPSED_TIME, body);
    }

    /// As [#callAsMaintenance], for work that runs on this thread alone. It is charged the time for which
    /// it computes and [its bytes][#chargeBytes], but no waits, so a slow disk does not get fewer reads.
    public static <T> T callAsOwnMaintenance(Env env, Supplier<T> body) {
        return callPaced(env, Turn.Pacing.OWN_WORK, body);
    }

    /// Counts bytes that were read for [#callAsOwnMaintenance]. Does nothing in other work.
    public static void chargeBytes(long bytes) {
        Turn turn = work().turn;
        if (turn != null) {
            turn.chargeBytes(bytes);
        }
    }

    private static <T> T callPaced(Env env, Turn.Pacing pacing, Supplier<T> body) {
        Supplier<T> paced =
                () -> {
                    T result = body.get();
                    Check.present(work().turn, "the work has a cancellation").goOn();
                    return result;
                };
        return new Cancellation(pacing).callNested(env, () -> Priority.BULK.call(paced));
    }

    /// Does work that nothing ends.
    public static void ignore(Runnable body) {
        ScopedValue.where(WORK, UNSTOPPABLE).run(body);
    }

    /// A body for another thread, which has the [Priority] of the calling one and ends when its work does.
    public static Runnable shared(Env env, Runnable body) {
        Work work = work();
        Runnable inner = Priority.shared(body);
        return work == UNSTOPPABLE ? inner : () -> work.cancellation.run(env, inner);
    }

    /// Whether anything can cancel the calling thread's work.
    public static boolean isPossible() {
        return work() != UNSTOPPABLE;
    }

    /// Whether the calling thread's work is to end.
    public static boolean isWanted() {
        return work().cancellation.isCancelled();
    }

    /// Throws QUERY_CANCELED if the calling thread's work is to end. Who has computed for long lets others have their
    /// [Turn] here, and one of them may be who wants to stop him.
    public static void check() {
        Work work = work();
        if (work.turn != null && !work.cancellation.isCancelled()) {
            work.turn.goOn();
        }
        if (work.cancellation.isCancelled()) {
            throw error();
        }
    }

    /// Waits for a CPU slot before a long computation that cannot pause. Throws QUERY_CANCELED.
    public static void takeCpuSlot(Env env) {
        Turn turn = work().turn;
        (turn == null ? new Turn(env, Turn.Pacing.NOTHING) : turn).next();
        check();
    }

    /// What the calling thread's work ends with, once that [is wanted][#isWanted].
    public static QuorateException error() {
        return new QuorateException(
                ErrorCode.QUERY_CANCELED,
                Check.present(work().cancellation.reason.peek(), "the work was cancelled"));
    }

    /// Whether the failure is how the calling thread's work ended on being cancelled, and so no fault.
    public static boolean isCauseOf(Throwable failure) {
        return isWanted()
                && failure instanceof QuorateException error
                && error.code() == ErrorCode.QUERY_CANCELED;
    }

    /// As [#check], cheap enough for each row: it seldom looks at the clock.
    public static void step() {
        Work work = work();
        if (work != UNSTOPPABLE
                && (++work.steps % STEPS_PER_CHECK == 0 || work.cancellation.isCancelled())) {
            check();
        }
    }

    /// Waits that long, or until the calling thread's work is to end.
    public static void sleep(Env env, long nanos) {
        new Promise<Boolean>().await(env, nanos);
    }

    /// Waits for a value however long it takes; throws QUERY_CANCELED if the calling thread's work is to end first.
    public static <T> T await(Promise<T> promise) {
        T value = promise.awaitUnlessCancelled();
        if (value == null) {
            throw error();
        }
        return value;
    }

    /// Has work done that must not be left half done, and throws what that throws. A cancel ends only the waiting
    /// for it: false then, and nobody hears how it ends.
    public static boolean seeThrough(Env env, String name, Runnable body) {
        if (work() == UNSTOPPABLE) {
            body.run();
            return true;
        }
        Promise<Optional<RuntimeException>> end = new Promise<>();
        Trace fork = Trace.current().fork();
        env.tasks()
                .start(
                        name,
                        () -> {
                            try {
                                fork.run(body);
                                end.complete(Optional.empty());
                            } catch (RuntimeException | Error failure) {
                                end.complete(Optional.of(InternalErrors.ofStatement(failure)));
                            } finally {
                                if (!end.isDone()) {
                                    end.complete(
                                            Optional.of(
                                                    new IllegalStateException(
                                                            name + " stopped the node")));
                                }
                            }
                        });
        Optional<RuntimeException> failure = end.awaitUnlessCancelled();
        fork.join();
        if (failure != null && failure.isPresent()) {
            throw failure.get();
        }
        return failure != null;
    }

    /// From now until [#endWait], a cancel unparks the calling thread.
    static void beginWait() {
        Work work = work();
        if (work.turn != null) {
            work.turn.beginWait();
            work.cancellation.reason.enlist();
        }
    }

    static void endWait() {
        Work work = work();
        if (work.turn != null) {
            work.cancellation.reason.delist();
            work.turn.begin();
        }
    }

    private static Work work() {
        return WORK.orElse(UNSTOPPABLE);
    }
}
