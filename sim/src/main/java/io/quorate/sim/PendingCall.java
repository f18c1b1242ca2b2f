package io.quorate.sim;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;

/// A call somebody waits for. The first outcome counts; what comes after the caller's patience ended
/// is ignored.
final class PendingCall<R> {
    private final SimPort caller;
    private final Priority priority = Priority.current();
    private final Promise<CallResult<R>> result = new Promise<>();
    private final Cancellation handling = new Cancellation();
    private final Trace trace = new Trace(Trace.current().levelOfCalls());

    PendingCall(SimPort caller) {
        this.caller = caller;
    }

    Priority priority() {
        return priority;
    }

    SimPort caller() {
        return caller;
    }

    Promise<CallResult<R>> result() {
        return result;
    }

    /// Ends the work of its handler.
    Cancellation handling() {
        return handling;
    }

    /// That of its handler.
    Trace trace() {
        return trace;
    }

    void answered(R reply) {
        result.complete(new CallResult.Answered<>(reply));
    }

    void notSent(String why) {
        result.complete(new CallResult.NotSent<>(why));
    }

    void noAnswer(String why) {
        result.complete(new CallResult.NoAnswer<>(why));
    }
}
