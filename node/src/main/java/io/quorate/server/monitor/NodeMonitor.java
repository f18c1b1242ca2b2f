package io.quorate.server.monitor;

import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks.Task;
import io.quorate.common.metrics.Latency;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.health.HealthFacts;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import io.quorate.server.monitor.NodeLoad.Second;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.NodeHistory;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.internal.ClusterSurvey;
import io.quorate.txn.internal.TransactionManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A running node as its HTTP port sees it. Only [#sql] needs a majority of the cluster to answer.
public final class NodeMonitor implements AutoCloseable {
    private static final long CALL_NANOS = 1_000_000_000L;

    private final Env env;
    private final QuorateSql sql;
    private final ClusterNodes nodes;
    private final ClusterMeta meta;
    private final BooleanSupplier servesClients;
    private final BooleanSupplier isDraining;
    private final BooleanSupplier isCatchingUp;
    private final BooleanSupplier leadsOracle;
    private final EventWatch events;
    private final CommitProbe probe;
    private final HealthGauges gauges;
    private final NodeHistory history;
    private volatile @Nullable CertificateWatch certificate;

    private interface CommitCheck {
        /// Why the node cannot commit; null if it can.
        @Nullable String problem(HealthJudgement cluster);
    }

    public NodeMonitor(
            Env env,
            QuorateSql sql,
            NodeHistory history,
            TransactionManager transactions,
            ClusterMeta meta,
            BooleanSupplier servesClients,
            BooleanSupplier isDraining,
            BooleanSupplier isCatchingUp,
            BooleanSupplier leadsOracle) {
        this.env = env;
        this.sql = sql;
        nodes = meta.membership();
        this.meta = meta;
        this.servesClients = servesClients;
        this.isDraining = isDraining;
        this.isCatchingUp = isCatchingUp;
        this.leadsOracle = leadsOracle;
        events = new EventWatch(env, nodes, leadsOracle, this::checkCertificate);
        env.metrics().gauge("quorate_server_disk_free_bytes", env.disk()::freeBytes);
        env.metrics().gauge("quorate_server_disk_size_bytes", env.disk()::totalBytes);
        probe = new CommitProbe(env, transactions);
        gauges = new HealthGauges(env, nodes, () -> new HealthJudgement(survey().facts(false)));
        this.history = history;
        env.network().serve(NodeLoad.SERVICE, (_, count) -> ownLoad(count));
    }

    public QuorateSql sql() {
        return sql;
    }

    /// Begins to report on the node's certificate.
    ///
    /// @param expiry of the certificate in use; asked once a second
    public void watchCertificate(Supplier<Instant> expiry) {
        certificate = new CertificateWatch(env, expiry);
    }

    public boolean isCertificateExpired() {
        CertificateWatch watch = certificate;
        return watch != null && watch.isExpired();
    }

    private void checkCertificate() {
        CertificateWatch watch = certificate;
        if (watch != null) {
            watch.round();
        }
    }

    /// Why the node is not ready; null if it accepts clients, can commit and has caught up, so that a service manager may stop the next one.
    /// Waits a few seconds at most.
    public @Nullable String whyNotReady() {
        return whyNotReady(probe::problem);
    }

    /// Whether nothing is known that makes the node not ready. It neither commits nor waits.
    boolean appearsReady() {
        return whyNotReady(probe::knownProblem) == null;
    }

    private @Nullable String whyNotReady(CommitCheck commits) {
        if (isDraining.getAsBoolean()) {
            return "the node is draining";
        }
        if (nodes.clusterHealth()
                .nodesWith(ClusterHealth.Fault.STALLED_DISK)
                .contains(env.node())) {
            return "the node's disk has stalled";
        }
        String problem = whyNoCommits(commits);
        if (problem == null) {
            return isCatchingUp.getAsBoolean() ? "the node's replicas have not caught up" : null;
        }
        String causes = new Diagnosis(nodes.clusterHealth()).causes();
        return causes.isEmpty() ? problem : problem + "; " + causes;
    }

    private @Nullable String whyNoCommits(CommitCheck commits) {
        if (sql.isClosedForRestore()) {
            return "a restore of this cluster is not finished";
        }
        return servesClients.getAsBoolean()
                ? commits.problem(
                        new HealthJudgement(HealthFacts.ofHeartbeats(nodes.clusterHealth())))
                : "the node does not accept SQL clients";
    }

    /// As [#whyNotReady], and null only on the oracle's leader, which placement keeps where most of the load is led.
    public @Nullable String whyNotPrimary() {
        return leadsOracle.getAsBoolean()
                ? whyNotReady()
                : "this node does not lead the timestamp oracle";
    }

    /// @param seconds how much history is wanted; there are five minutes at most
    public Overview overview(int seconds) {
        // When a node fails, the probe and the calls below all wait for it, so they overlap.
        AtomicReference<@Nullable String> problem = new AtomicReference<>();
        Task probing =
                env.tasks()
                        .start("overview-probe", () -> problem.set(whyNoCommits(probe::problem)));
        ClusterSurvey survey = survey();
        List<NodeHealth> members = survey.members();
        long newestSecond = history.newestSecond();
        Map<NodeId, NodeLoad> loads =
                new Broadcast<>(env, NodeLoad.SERVICE, CALL_NANOS)
                        .ask(
                                members.stream()
                                        .filter(health -> health.state().isAnswering())
                                        .map(health -> health.status().node().id())
                                        .toList(),
                                Math.clamp(seconds, 1, NodeHistory.SECONDS_MAX));
        List<Overview.Node> described = new ArrayList<>();
        for (NodeHealth health : members) {
            described.add(describe(health, survey, loads.get(health.status().node().id())));
        }
        probing.join();
        int self = env.node().value();
        HealthJudgement judgement = new HealthJudgement(survey.facts(problem.get() != null));
        return new Overview(
                self,
                Health.of(self, judgement, described, problem.get()),
                described,
                survey.diagnosis().health().links().stream()
                        .map(NodeMonitor::describeLink)
                        .toList(),
                points(loads.values(), newestSecond),
                RecoveryPoint.of(env.metrics()));
    }

    @Override
    public void close() {
        probe.close();
        gauges.close();
        events.close();
    }

    MetricSnapshots metrics() {
        return env.metrics().scrape();
    }

    /// As [HealthGauges#scrape].
    Map<String, Long> healthGauges() {
        return gauges.scrape();
    }

    private ClusterSurvey survey() {
        List<NodeHealth> answers = nodes.health();
        return new ClusterSurvey(
                env.node(),
                new Diagnosis(nodes.clusterHealth()),
                answers,
                meta.clockOffsets(),
                sql.upgradeProblems());
    }

    private NodeLoad ownLoad(int seconds) {
        return new NodeLoad(
                env.metrics().value("quorate_pgwire_connections_open"),
                history.latestSeconds(seconds, Second::new));
    }

    private static Overview.Node describe(
            NodeHealth health, ClusterSurvey survey, @Nullable NodeLoad load) {
        NodeStatus status = health.status();
        NodeRecord node = status.node();
        boolean answers = health.state().isAnswering();
        NodeHealth.Use use = health.use();
        NodeHealth.Host host = health.host();
        ClusterHealth.Member member = survey.diagnosis().health().member(node.id());
        ClusterHealth.Fault handicap = member == null ? null : member.handicap();
        ClockOffsets offsets = survey.clocks().get(node.id());
        return new Overview.Node(
                node.id().value(),
                node.address(),
                node.zone(),
                node.state().label(),
                health.state().label(),
                answers ? status.replicas() : null,
                answers ? status.leaders() : null,
                answers ? status.load() : null,
                load == null ? null : load.connections(),
                load == null || load.seconds().isEmpty() ? null : load.seconds().getFirst().count(),
                use == null ? null : use.cpuPercent(),
                use == null ? null : use.diskPercent(),
                health.underReplicated(),
                health.unavailable(),
                offsets == null ? null : offsets.clockMillis(),
                host,
                member == null ? null : member.vitals(),
                member == null ? List.of() : member.faults(),
                handicap == null ? null : handicap.label(),
                survey.problemsOf(health));
    }

    private static Overview.Link describeLink(ClusterHealth.Link link) {
        return new Overview.Link(
                link.from().value(), link.to().value(), link.isUp(), link.roundTripMicros());
    }

    /// Aligns the samples by their age, so the nodes' clocks need not agree.
    private static List<Overview.Point> points(Collection<NodeLoad> loads, long newestSecond) {
        int count = loads.stream().mapToInt(load -> load.seconds().size()).max().orElse(0);
        List<Overview.Point> points = new ArrayList<>();
        for (int age = count - 1; age >= 0; age--) {
            Second sum = Second.idle();
            for (NodeLoad load : loads) {
                sum = age < load.seconds().size() ? sum.plus(load.seconds().get(age)) : sum;
            }
            boolean isIdle = sum.count() == 0;
            points.add(
                    new Overview.Point(
                            newestSecond - age,
                            sum.count(),
                            sum.errors(),
                            isIdle ? null : Latency.quantile(sum.statements(), 0.5),
                            isIdle ? null : Latency.quantile(sum.statements(), 0.99)));
        }
        return points;
    }
}
