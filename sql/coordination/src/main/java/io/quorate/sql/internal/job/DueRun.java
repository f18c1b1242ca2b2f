package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import java.util.ArrayList;
import java.util.List;

/// One run of a [JobSource.Due]. The jobs that its thread starts belong to it, even inside a session, which has a
/// cancellation of its own.
final class DueRun {
    private static final ScopedValue<DueRun> CURRENT = ScopedValue.newInstance();

    private final Promise<String> abandoned = new Promise<>();
    private final Promise<Boolean> ended = new Promise<>();
    private final List<Job> jobs = new ArrayList<>(); // owned by the thread of the work

    /// Adds a job to the calling thread's run, if it has one.
    static void adopt(Job job) {
        if (CURRENT.isBound()) {
            CURRENT.get().jobs.add(job);
            CURRENT.get().abandoned.whenDone(job::abandon);
        }
    }

    static boolean isCurrentAbandoned() {
        return CURRENT.isBound() && CURRENT.get().abandoned.isDone();
    }

    void run(Env env, Runnable work) {
        Cancellation cancellation = new Cancellation();
        abandoned.whenDone(cancellation::cancel);
        ScopedValue.where(CURRENT, this).run(() -> cancellation.run(env, work));
    }

    /// Stops the work, so that another node can continue it. From any thread.
    void abandon(String reason) {
        abandoned.complete(reason);
    }

    boolean isCancelledByUser() {
        return jobs.stream().anyMatch(Job::isCancelledByUser);
    }

    /// Completes with whether the work succeeded.
    Promise<Boolean> ended() {
        return ended;
    }
}
