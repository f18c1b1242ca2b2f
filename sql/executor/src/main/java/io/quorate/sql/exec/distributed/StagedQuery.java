package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.Trace;
import io.quorate.common.error.InternalErrors;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.distributed.StageRequest.Assignment;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The gateway's side of one query: which output is where, and who makes those that are missing.
///
/// An output is made when somebody needs it, after those that it needs itself. So a lost one is simply made
/// again, and of what it was made of only what is lost too. What a lost node had is lost all at once: found one
/// by one, each would cost the work of a stage.
final class StagedQuery implements AutoCloseable {
    private static final long CALL_NANOS = 1_500_000_000L;
    private static final long PAUSE_NANOS = 50_000_000L;
    private static final long KEEP_NANOS = 5_000_000_000L;
    private static final long PROBE_NANOS = 500_000_000L;

    /// A node counts as lost after so many questions without an answer.
    private static final int UNANSWERED_MAX = 3;

    /// Nodes do not die as often as this; something else is wrong then.
    private static final int ATTEMPTS_MAX = 20;

    private final Env env;

    /// The parent of the traces of its calls, which run on other threads than the statement.
    private final Trace trace = Trace.current().fork();

    private final AtomicLong keysRead = new AtomicLong();

    private final StageNodes nodes;
    private final long number;
    private final Timestamp snapshot;
    private final long memoryBytes;
    private final long fileBytesMax;
    private final List<List<Task>> tasks = new ArrayList<>();

    /// Those whose outputs no stage reads.
    private final List<Task> last;

    /// Completed once nothing is wanted any more: with the reason, or an empty text at the end.
    private final Promise<String> over = new Promise<>();

    /// The trace of the first bug that any part met.
    private final Promise<String> bug = new Promise<>();

    /// Those that answered no more, or lost something.
    private final Set<NodeId> doubtful = new ConcurrentSkipListSet<>();

    /// Of each node that lost all it had, the number of the last output made anywhere before.
    private final Map<NodeId, Long> lostUpTo = new ConcurrentSkipListMap<>();

    private final AtomicLong outputsMade = new AtomicLong();
    private final Set<NodeId> asked = new ConcurrentSkipListSet<>();
    private final AtomicLong attempts = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    /// A task of a stage. Whoever needs its output holds the lock of a task behind it already.
    private static final class Task {
        private final int stage;
        private final int number;
        private final @Nullable ByteSlice work;
        private final Share share;
        private final List<List<Integer>> inputs;
        private final int parts;
        private final ReentrantLock lock = new ReentrantLock();

        /// Guarded by `lock`.
        private int lastAttempt;

        /// Written under `lock`; null until it is made, and once it is known to be lost.
        private volatile @Nullable Output output;

        /// Guarded by `lock`: among all outputs of the query.
        private long outputNumber;

        private volatile long rows;

        /// How many wait for this output, or for others that they need besides.
        private final AtomicInteger wanted = new AtomicInteger();

        Task(int stage, int number, Plan plan, Share share) {
            this.stage = stage;
            this.number = number;
            this.work = plan.work();
            this.inputs = plan.inputs();
            this.parts = plan.parts();
            this.share = share;
        }
    }

    /// How a stage is divided.
    ///
    /// @param work as [StageCodec] writes it; null where the gateway [gives][#give] the output
    /// @param inputs for each input, the numbers of the stages that make it
    /// @param shares one for each task
    /// @param parts of each task's output
    record Plan(
            @Nullable ByteSlice work, List<List<Integer>> inputs, List<Share> shares, int parts) {}

    /// What a task reads of a table, and who has it, as far as known.
    ///
    /// @param isSpread whether the regions' scan replicas serve it
    record Share(List<KeyRange> ranges, @Nullable NodeId home, boolean isSpread) {
        static final Share NOTHING = new Share(List.of(), null, false);
    }

    /// @param plans of the stages, each behind its inputs
    /// @param memoryBytes for each task, like `fileBytesMax`
    StagedQuery(
            Env env,
            StageNodes nodes,
            List<Plan> plans,
            Timestamp snapshot,
            long memoryBytes,
            long fileBytesMax) {
        this.env = env;
        this.nodes = nodes;
        this.doubtful.addAll(nodes.silent());
        this.doubtful.addAll(nodes.unreachable());
        this.number = env.random().nextLong();
        this.snapshot = snapshot;
        this.memoryBytes = memoryBytes;
        this.fileBytesMax = fileBytesMax;
        for (Plan plan : plans) {
            List<Task> ofStage = new ArrayList<>();
            for (Share share : plan.shares()) {
                ofStage.add(new Task(tasks.size(), ofStage.size(), plan, share));
            }
            tasks.add(ofStage);
        }
        Set<Integer> unread = new TreeSet<>(IntStream.range(0, plans.size()).boxed().toList());
        plans.forEach(plan -> plan.inputs().forEach(input -> input.forEach(unread::remove)));
        last = tasksOf(unread);
        env.tasks().start("keeping stages", this::keep);
    }

    private List<Task> tasksOf(Collection<Integer> stages) {
        return stages.stream().flatMap(stage -> tasks.get(stage).stream()).toList();
    }

    /// How many keys its finished tasks have read.
    long keysRead() {
        return keysRead.get();
    }

    /// How many outputs [#start] answers with.
    int outputCount() {
        return last.size();
    }

    /// Says to the nodes that what they have is wanted, and at the end that it is not.
    private void keep() {
        while (over.await(env, KEEP_NANOS) == null) {
            tell(new StageRequest.Keep(number));
        }
        tell(new StageRequest.Forget(number));
    }

    private void tell(StageRequest request) {
        // Who does not hear it forgets the query before long, and keeps nobody else from hearing
        // it.
        for (NodeId node : asked) {
            env.tasks()
                    .start(
                            "telling stages",
                            () -> env.network().call(node, StageWire.SERVICE, request, CALL_NANOS));
        }
    }

    /// The output of a stage that nobody else makes. Before [#start].
    void give(Output output, long rows) {
        Task task = tasks.get(output.task().stage()).get(output.task().number());
        task.output = output;
        task.outputNumber = outputsMade.incrementAndGet();
        task.rows = rows;
        attempts.incrementAndGet();
        asked.add(output.node());
    }

    /// It has to be done at the gateway.
    void fail(String why) {
        over.complete(why);
    }

    long number() {
        return number;
    }

    /// Begins to make what the last stages give. The answer comes with all of the outputs, or without any
    /// once the query is over.
    Promise<List<Output>> start() {
        Promise<List<Output>> made = new Promise<>();
        env.tasks()
                .start(
                        "stages",
                        () -> {
                            try {
                                List<Output> outputs = make(last);
                                made.complete(outputs == null ? List.of() : outputs);
                            } catch (RuntimeException | Error failure) {
                                crash(InternalErrors.trace(failure));
                            } finally {
                                made.complete(List.of());
                            }
                        });
        return made;
    }

    /// All outputs of some tasks, made side by side where they are missing; null once the query is over.
    private @Nullable List<Output> make(List<Task> wanted) {
        wanted.forEach(task -> task.wanted.incrementAndGet());
        try {
            while (!over.isDone()) {
                List<Output> outputs = new ArrayList<>();
                List<Tasks.Task> threads = new ArrayList<>();
                for (Task task : wanted) {
                    Output there = known(task);
                    if (there == null) {
                        threads.add(makeAside(task));
                    } else {
                        outputs.add(there);
                    }
                }
                if (threads.isEmpty()) {
                    return outputs;
                }
                threads.forEach(Tasks.Task::join);
            }
            return null;
        } finally {
            wanted.forEach(task -> task.wanted.decrementAndGet());
        }
    }

    private Tasks.Task makeAside(Task task) {
        return env.tasks()
                .start(
                        "making an output",
                        () -> {
                            try {
                                make(task);
                            } catch (RuntimeException | Error failure) {
                                crash(InternalErrors.trace(failure));
                            }
                        });
    }

    private void crash(String trace) {
        bug.complete(trace);
        over.complete("an internal error");
    }

    /// Throws if the query is over because of a bug.
    void checkNotCrashed() {
        String trace = bug.peek();
        if (trace != null) {
            throw InternalErrors.ofTrace(trace);
        }
    }

    private @Nullable Output known(Task task) {
        task.lock.lock();
        try {
            Output output = task.output;
            return output == null || task.outputNumber <= lostUpTo.getOrDefault(output.node(), 0L)
                    ? null
                    : output;
        } finally {
            task.lock.unlock();
        }
    }

    private @Nullable Output make(Task task) {
        task.lock.lock();
        try {
            while (!over.isDone()) {
                Output there = known(task);
                if (there != null) {
                    return there;
                }
                List<List<Task>> stages = task.inputs.stream().map(this::tasksOf).toList();
                List<Output> outputs = make(stages.stream().flatMap(List::stream).toList());
                if (outputs == null) {
                    return null;
                }
                List<List<Output>> inputs = new ArrayList<>();
                int from = 0;
                for (List<Task> stage : stages) {
                    inputs.add(outputs.subList(from, from + stage.size()));
                    from += stage.size();
                }
                attempt(task, inputs);
            }
            return null;
        } finally {
            task.lock.unlock();
        }
    }

    /// Has a node carry out the task. Afterwards there is an output, or something that it needs is known to be
    /// lost, or its node counts as doubtful, or the query is over.
    private void attempt(Task task, List<List<Output>> inputs) {
        ByteSlice work = task.work;
        if (work == null) {
            over.complete("what the asked node gave is lost");
            return;
        }
        if (task.lastAttempt == ATTEMPTS_MAX) {
            over.complete("a part was lost " + ATTEMPTS_MAX + " times");
            return;
        }
        TaskId id = new TaskId(number, task.stage, task.number, ++task.lastAttempt);
        NodeId node = nodeFor(task);
        asked.add(node);
        attempts.incrementAndGet();
        Assignment assignment =
                new Assignment(
                        work,
                        snapshot,
                        task.share.ranges(),
                        inputs,
                        task.number,
                        task.parts,
                        memoryBytes,
                        fileBytesMax,
                        task.share.isSpread());
        StageRequest request = new StageRequest.Run(id, assignment);
        for (int unanswered = 0; unanswered < UNANSWERED_MAX && !over.isDone(); ) {
            Trace ofCall = trace.fork();
            CallResult<StageReply> result =
                    ofCall.call(
                            () -> env.network().call(node, StageWire.SERVICE, request, CALL_NANOS));
            keysRead.addAndGet(ofCall.keysRead());
            if (!(result instanceof CallResult.Answered<StageReply>(StageReply reply))) {
                if (++unanswered < UNANSWERED_MAX) {
                    env.tasks().sleepNanos(PAUSE_NANOS);
                }
                continue;
            }
            unanswered = 0;
            switch (reply) {
                case StageReply.Running() -> {}
                case StageReply.Done(long rows, long written) -> {
                    task.output = new Output(id, node);
                    task.outputNumber = outputsMade.incrementAndGet();
                    task.rows = rows;
                    bytes.addAndGet(written);
                    return;
                }
                case StageReply.Missing(TaskId input) -> {
                    lose(input);
                    return;
                }
                case StageReply.Crashed(String trace) -> {
                    crash(trace);
                    return;
                }
                case StageReply.Failed(String why) -> {
                    over.complete(why);
                    return;
                }
                case StageReply.Rows _, StageReply.Unknown _, StageReply.Noted _ -> {
                    over.complete("a node answers another question than it was asked");
                    return;
                }
            }
        }
        if (!over.isDone()) {
            nodes.fellSilent(node);
            loseAll(node);
        }
    }

    /// What somebody waits for besides other outputs is made again at once, beside these.
    private void loseAll(NodeId node) {
        doubtful.add(node);
        lostUpTo.merge(node, outputsMade.get(), Math::max);
        for (List<Task> stage : tasks) {
            for (Task task : stage) {
                Output output = task.output;
                if (output != null && output.node().equals(node) && task.wanted.get() > 0) {
                    makeAside(task);
                }
            }
        }
    }

    /// Where its rows are; else in turn, so that each has a share, and another one after each attempt.
    private NodeId nodeFor(Task task) {
        NodeId home = task.share.home();
        if (home != null && task.lastAttempt == 1 && !doubtful.contains(home)) {
            return home;
        }
        List<NodeId> good = nodes.all().stream().filter(node -> !doubtful.contains(node)).toList();
        List<NodeId> candidates = good.isEmpty() ? nodes.all() : good;
        return candidates.get((task.stage + task.number + task.lastAttempt) % candidates.size());
    }

    /// An output turned out not to be there any more; nor is anything else, if its node does not know the query.
    void lose(TaskId id) {
        Task task = tasks.get(id.stage()).get(id.number());
        task.lock.lock();
        try {
            Output output = task.output;
            if (output != null && output.task().equals(id)) {
                task.output = null;
                doubtful.add(output.node());
                if (!knowsQuery(output.node())) {
                    loseAll(output.node());
                }
            }
        } finally {
            task.lock.unlock();
        }
    }

    private boolean knowsQuery(NodeId node) {
        CallResult<StageReply> result =
                env.network()
                        .call(node, StageWire.SERVICE, new StageRequest.Keep(number), PROBE_NANOS);
        return result instanceof CallResult.Answered<StageReply>(StageReply reply)
                && reply instanceof StageReply.Noted;
    }

    /// How many rows a stage gave.
    long rowsOf(int stage) {
        return tasks.get(stage).stream().mapToLong(task -> task.rows).sum();
    }

    Meter.StageEffort effort() {
        return new Meter.StageEffort(
                tasks.size(),
                tasks.stream().mapToInt(List::size).sum(),
                attempts.get(),
                bytes.get(),
                over.peek());
    }

    /// Nothing is wanted any more.
    @Override
    public void close() {
        over.complete("");
    }
}
