package io.quorate.sql.internal.job;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// The running and recent jobs that this node coordinates, and the way to those of the other nodes. Needs no majority.
public final class JobRegistry {
    private static final int HISTORY_MAX = 100;

    /// Jobs that end within a second have a history of their own, so that they displace no others.
    private static final int BRIEF_HISTORY_MAX = 10;

    private static final long BRIEF_MILLIS = 1_000;
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final Service<Boolean, List<JobStatus>> LIST =
            new Service<>(
                    "job-list",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.list(JobStatus.class)));
    private static final Service<Long, Boolean> CANCEL =
            new Service<>("job-cancel", Codecs.versioned(1, Long.class), Codecs.of(Boolean.class));

    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final Map<Long, Job> running = new ConcurrentSkipListMap<>();

    /// Guards the histories, and the move of a job into them.
    private final ReentrantLock lock = new ReentrantLock();

    private final Deque<JobStatus> history = new ArrayDeque<>();
    private final Deque<JobStatus> briefHistory = new ArrayDeque<>();

    JobRegistry(Env env, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.nodes = nodes;
    }

    void start() {
        env.network().serve(LIST, (_, _) -> listHere());
        env.network().serve(CANCEL, (_, id) -> cancelHere(id));
        env.metrics().gauge("quorate_sql_jobs_running", running::size);
        env.metrics().counter("quorate_sql_jobs_total");
        env.metrics().counter("quorate_sql_job_failures_total");
    }

    /// The jobs of the nodes that answer within a second: the running ones first, then the newest first.
    public List<JobStatus> list() {
        Collection<List<JobStatus>> lists =
                new Broadcast<>(env, LIST, CALL_NANOS, _ -> listHere())
                        .ask(nodes.get(), true)
                        .values();
        Cancellation.check();
        return lists.stream()
                .flatMap(List::stream)
                .sorted(
                        Comparator.comparing((JobStatus job) -> job.endMillis() == null)
                                .thenComparingLong(JobStatus::startMillis))
                .toList()
                .reversed();
    }

    /// Asks a job to stop; false if it has ended. Checks no privileges.
    public boolean cancel(JobStatus job) {
        Boolean wasRunning =
                new Broadcast<>(env, CANCEL, CALL_NANOS, this::cancelHere)
                        .ask(List.of(job.coordinator()), job.id())
                        .get(job.coordinator());
        Cancellation.check();
        if (wasRunning == null) {
            throw new QuorateException(
                    ErrorCode.CONNECTION_FAILURE,
                    "node "
                            + job.coordinator().value()
                            + ", which coordinates job "
                            + job.number()
                            + ", does not answer");
        }
        return wasRunning;
    }

    void add(Job job) {
        running.put(job.id(), job);
        env.metrics().counter("quorate_sql_jobs_total").increment();
    }

    void end(JobStatus job) {
        if (job.state() == JobStatus.State.FAILED) {
            env.metrics().counter("quorate_sql_job_failures_total").increment();
        }
        boolean isBrief = env.clock().wallMillis() - job.startMillis() < BRIEF_MILLIS;
        lock.lock();
        try {
            running.remove(job.id());
            Deque<JobStatus> ended = isBrief ? briefHistory : history;
            ended.addLast(job);
            if (ended.size() > (isBrief ? BRIEF_HISTORY_MAX : HISTORY_MAX)) {
                ended.removeFirst();
            }
        } finally {
            lock.unlock();
        }
    }

    void abandonAll(String reason) {
        running.values().forEach(job -> job.abandon(reason));
    }

    private List<JobStatus> listHere() {
        lock.lock();
        try {
            List<JobStatus> all = new ArrayList<>(history);
            all.addAll(briefHistory);
            running.values().forEach(job -> all.add(job.status()));
            return all;
        } finally {
            lock.unlock();
        }
    }

    private boolean cancelHere(long id) {
        Job job = running.get(id);
        if (job != null) {
            job.cancel();
        }
        return job != null;
    }
}
