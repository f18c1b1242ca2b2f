package io.quorate.raftstore.founding;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.founding.Answer.Agreed;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks for the cluster's charter among the nodes and, where a majority is blank, has them agree on
/// one: the proposer of Paxos.
public final class Founder {
    private static final Logger log = LoggerFactory.getLogger(Founder.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// For so long a majority of blank nodes waits for the others.
    private static final long PATIENCE_NANOS = 2_000 * NANOS_PER_MILLI;

    private static final long ANSWER_NANOS = 1_000 * NANOS_PER_MILLI;
    private static final long PAUSE_NANOS = 20 * NANOS_PER_MILLI;
    private static final long SAY_NANOS = 10_000 * NANOS_PER_MILLI;

    /// An attempt takes four writes in a row, and may have to wait for others.
    private static final int SAVES_PER_TURN = 8;

    private static final long LATE_NANOS_MAX = 40 * ANSWER_NANOS;

    private final Env env;
    private final List<NodeId> nodes;
    private final int votersMax;
    private final Archive archive;

    /// The last attempt heard of.
    private Ballot last = Ballot.NONE;

    /// Grows with each attempt, since the other disks may be slower than this one.
    private long lateNanos;

    /// @param votersMax with how many voters the first groups are born; 0 if this node must not found a cluster
    public Founder(Env env, List<NodeId> nodes, int votersMax, Archive archive) {
        this.env = env;
        this.nodes = nodes;
        this.votersMax = votersMax;
        this.archive = archive;
    }

    /// Returns when the charter is known and noted here.
    public Charter find() {
        long saidNanos = env.clock().nanos();
        long completeNanos = saidNanos;
        while (true) {
            Charter known = known();
            if (known != null) {
                env.tasks().start("tell-charter", () -> ask(nodes, new Question.Learn(known)));
                return known;
            }
            SortedMap<NodeId, Answer> answers = ask(nodes, new Question.Look());
            long now = env.clock().nanos();
            if (answers.size() < majority()) {
                completeNanos = now;
            } else if (votersMax > 0 && isTurn(answers, now - completeNanos)) {
                found(answers.keySet());
                lateNanos = Math.min(lateNanos + ANSWER_NANOS / 2, LATE_NANOS_MAX);
            }
            if (now - saidNanos >= SAY_NANOS) {
                saidNanos = now;
                log.info("looking for the cluster node={} sees={}", env.node(), answers.keySet());
            }
            Cancellation.check();
            env.tasks().sleepNanos(PAUSE_NANOS + env.random().nextInt((int) PAUSE_NANOS));
        }
    }

    /// The first of the nodes that are there tries; the next ones only if nothing comes of that.
    private boolean isTurn(SortedMap<NodeId, Answer> answers, long waitedNanos) {
        int turns = answers.headMap(env.node()).size();
        if (answers.size() < nodes.size()) {
            turns++;
        }
        return waitedNanos
                >= turns * (PATIENCE_NANOS + SAVES_PER_TURN * archive.saveNanos() + 2 * lateNanos);
    }

    /// One attempt. Whether it decided something shows in the archive.
    private void found(Collection<NodeId> present) {
        Ballot ballot = new Ballot(last.round() + 1, env.node().value());
        last = ballot;
        TreeMap<NodeId, Answer.Promised> promises = new TreeMap<>();
        ask(present, new Question.Prepare(ballot))
                .forEach((node, answer) -> {
                    if (answer instanceof Answer.Promised promise) {
                        promises.put(node, promise);
                    }
                });
        if (promises.size() < majority()) {
            return;
        }
        Charter charter =
                promises.values().stream()
                        .map(Answer.Promised::agreed)
                        .filter(Objects::nonNull)
                        .max(Comparator.comparing(Agreed::ballot))
                        .map(Agreed::charter)
                        .orElseGet(() -> draft(promises));
        // All who are there are waited for, not only a majority: see the package.
        long agreed =
                ask(promises.keySet(), new Question.Accept(ballot, charter)).values().stream()
                        .filter(answer -> answer instanceof Answer.Accepted)
                        .count();
        if (agreed >= majority()) {
            archive.answer(new Question.Learn(charter));
            log.info("founded the cluster charter={} nodes={}", charter, promises.keySet());
        }
    }

    private Charter draft(SortedMap<NodeId, Answer.Promised> promises) {
        TreeMap<NodeId, Long> voters = new TreeMap<>();
        promises.forEach((node, promise) -> {
            if (voters.size() < votersMax) {
                voters.put(node, promise.disk());
            }
        });
        return new Charter(1L + env.random().nextInt(Integer.MAX_VALUE), voters);
    }

    private @Nullable Charter known() {
        return archive.answer(new Question.Look()) instanceof Answer.Founded(Charter charter)
                ? charter
                : null;
    }

    private int majority() {
        return nodes.size() / 2 + 1;
    }

    /// Asks them all at once and waits for all answers, or until the time is over. Learns from them.
    private SortedMap<NodeId, Answer> ask(Collection<NodeId> whom, Question question) {
        SortedMap<NodeId, Answer> answers =
                new Broadcast<>(
                                env,
                                Question.SERVICE,
                                ANSWER_NANOS + 2 * archive.saveNanos() + lateNanos,
                                archive::answer)
                        .ask(whom, question);
        answers.values().forEach(this::learn);
        return answers;
    }

    private void learn(Answer answer) {
        if (answer instanceof Answer.Founded(Charter charter)) {
            archive.answer(new Question.Learn(charter));
        } else if (answer instanceof Answer.Outbid(Ballot by) && by.compareTo(last) > 0) {
            last = by;
        }
    }
}
