package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Roster.Sight;
import io.quorate.raftstore.placement.report.Usage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the *home*, the node that leads the oracle and as much else as it has capacity for, and the nodes whose leaders
/// it can take. It goes by heartbeats alone, once a round. A new coordinator begins with itself as the home. Owned by one
/// thread.
public final class Home {
    private static final Logger log = LoggerFactory.getLogger(Home.class);

    /// The home may hold so many replicas more than the others, and twice as many for hot groups.
    static final int EXTRA_REPLICAS = 64;

    /// Another node becomes the home once it has been the better one for so many rounds in a row.
    private static final int CANDIDATE_ROUNDS = 10;

    /// After so many rounds the home's sustained use shows the leaders that it took.
    private static final int ADMISSION_ROUNDS = 30;

    /// After so many rounds the recent use of a node shows the leaders that were spread to it.
    private static final int SPREAD_ROUNDS = 10;

    /// Fewer statements or operations a second move no home.
    private static final long RATE_MIN = 10;

    private static final double CLIENT_SHARE_MIN = 0.75;

    private NodeId node;
    private @Nullable Candidate candidate;
    private PlacementRules rules = PlacementRules.NONE;
    private long rounds;
    private long candidateSinceRound;
    private long pausedUntilRound;
    private final Map<NodeId, Admission> admitted = new TreeMap<>();
    private final CacheHold hold = new CacheHold();

    /// The nodes that told their usage in the last round.
    private List<Sight> lastLive = List.of();

    /// Where leaders are to be.
    ///
    /// @param gathered the nodes whose leaders move to the home
    /// @param isOverloaded whether the home is short of capacity although leaders are spread
    public record Goal(NodeId home, Set<NodeId> gathered, boolean isOverloaded) {}

    private record Candidate(NodeId node, String reason) {}

    /// @param use what the node's leaders are expected to add to the home's
    private record Admission(double use, long round) {}

    public Home(NodeId node) {
        this.node = node;
    }

    /// Null while the home's usage is unknown. Then leaders stay where they are.
    public @Nullable Goal round(Roster roster, PlacementRules current) {
        rules = current;
        rounds++;
        List<Sight> live =
                roster.nodes().values().stream()
                        .filter(each -> each.isLive() && each.stats().usage() != null)
                        .toList();
        lastLive = live;
        hold.round(meanLoadOf(live));
        choose(roster, live);
        Sight home = roster.sightOf(node);
        if (!roster.mayLead(home) || home.stats().usage() == null) {
            return null;
        }
        admit(home, live);
        boolean isSpread =
                live.stream()
                        .anyMatch(each -> !sharesProcessors(each, home) && movableLoad(each) > 0);
        return new Goal(node, Set.copyOf(admitted.keySet()), isSpread && usage(home).isShort());
    }

    /// Leaders were spread, so what is known of the nodes is out of date.
    public void spread() {
        admitted.clear();
        pausedUntilRound = rounds + SPREAD_ROUNDS;
        if (lastLive.stream().anyMatch(each -> usage(each).isShortOfReads())) {
            hold.begin(meanLoadOf(lastLive));
        }
    }

    private void choose(Roster roster, List<Sight> live) {
        Sight home = roster.sightOf(node);
        List<Sight> preferred = preferredAmong(live, roster, home);
        List<Sight> eligible = preferred.isEmpty() ? live : preferred;
        if (!roster.mayLead(home) || (!preferred.isEmpty() && !preferred.contains(home))) {
            String reason =
                    roster.mayLead(home) ? "its zone is preferred" : "the former home cannot lead";
            eligible.stream()
                    .filter(roster::mayLead)
                    .min(Roster.BEST_FIRST)
                    .ifPresent(heir -> move(new Candidate(idOf(heir), reason)));
            return;
        }
        Candidate better = home.stats().usage() == null ? null : better(home, live, eligible);
        if (better == null || !better.equals(candidate)) {
            candidate = better;
            candidateSinceRound = rounds;
        } else if (rounds - candidateSinceRound >= CANDIDATE_ROUNDS) {
            move(better);
        }
    }

    /// Returns the nodes in the cluster's preferred zone that can be the home, or else those in the zones of its replicas. Empty if
    /// the cluster has no such zones.
    private List<Sight> preferredAmong(List<Sight> live, Roster roster, Sight home) {
        PlacementRule rule = rules.cluster();
        List<Sight> admitting =
                Stream.concat(live.stream().filter(Sight::isSteady), Stream.of(home))
                        .filter(each -> roster.mayLead(each) && rule.admits(zoneOf(each)))
                        .distinct()
                        .toList();
        List<Sight> preferred =
                admitting.stream().filter(each -> rule.prefers(zoneOf(each))).toList();
        return preferred.isEmpty() && rule.isConfined() ? admitting : preferred;
    }

    private void move(Candidate to) {
        log.info(
                "leaders get a new home from={} to={} reason=\"{}\"", node, to.node(), to.reason());
        node = to.node();
        candidate = null;
        admitted.clear();
    }

    private @Nullable Candidate better(Sight home, List<Sight> live, List<Sight> eligible) {
        List<Sight> steady =
                eligible.stream().filter(each -> each.isUsable() && each.isSteady()).toList();
        long groups = sum(live, each -> each.stats().leaders());
        long load = sum(live, each -> each.stats().load());
        long meanLoad = meanLoadOf(live);
        for (Sight other : steady) {
            boolean leadsMost =
                    other.stats().load() >= Math.max(RATE_MIN, load / 2 + 1)
                            && 2 * usage(other).meanLoad() > meanLoad
                            && 2 * usage(other).meanLoad() > 3 * usage(home).meanLoad();
            boolean isComing =
                    admitted.containsKey(idOf(other))
                            && !keepsLeadersFrom(other, home)
                            && 2 * movableLoad(other) > other.stats().load()
                            && canHold(home, groups);
            if (leadsMost && !isComing) {
                return new Candidate(idOf(other), "it leads most of the load");
            }
        }
        long statements = sum(live, each -> usage(each).statements());
        for (Sight other : steady) {
            long own = usage(other).statements();
            if (usage(other).hasSteadyClients()
                    && own >= Math.max(RATE_MIN, CLIENT_SHARE_MIN * (double) statements)
                    && canHold(other, groups)) {
                return idOf(other).equals(node) || !canLeadAll(other, live, groups)
                        ? null
                        : new Candidate(idOf(other), "most statements arrive there");
            }
        }
        if (4L * home.stats().replicas() < 3 * groups) {
            for (Sight other : steady) {
                if (other.stats().replicas() >= groups && canLeadAll(other, live, groups)) {
                    return new Candidate(idOf(other), "it has a replica of every region");
                }
            }
        }
        return null;
    }

    private static boolean canHold(Sight home, long groups) {
        return home.stats().replicas() >= groups
                || (groups <= EXTRA_REPLICAS && usage(home).hasAmpleRoom());
    }

    /// Whether the node has the capacity, and little load is pinned elsewhere.
    private boolean canLeadAll(Sight home, List<Sight> live, long groups) {
        double added = 0;
        long pinned = 0;
        boolean isOneHost = true;
        for (Sight other : live) {
            if (other != home && other.stats().load() > 0) {
                added += useOfLeaders(other, home, groups);
                pinned +=
                        keepsLeadersFrom(other, home)
                                ? other.stats().load()
                                : usage(other).pinnedLoad();
                isOneHost &= sharesProcessors(home, other);
            }
        }
        return 3 * pinned <= sum(live, each -> each.stats().load())
                && (isOneHost || canGather(usage(home).sustained() + added));
    }

    /// Whether some rule wants leaders in the node's zone, and not in the home's.
    private boolean keepsLeadersFrom(Sight other, Sight home) {
        String there = zoneOf(other);
        String here = zoneOf(home);
        return rules.distinct().stream()
                .anyMatch(rule ->
                        (rule.prefers(there) && !rule.prefers(here))
                                || (rule.admits(there) && !rule.admits(here)));
    }

    /// Takes whole nodes, the least used first, so that leaders that were spread together come back together.
    private void admit(Sight home, List<Sight> live) {
        admitted.values().removeIf(each -> rounds - each.round() >= ADMISSION_ROUNDS);
        if (usage(home).isShort()) {
            admitted.clear();
        }
        long groups = sum(live, each -> each.stats().leaders());
        double use =
                usage(home).sustained()
                        + admitted.values().stream().mapToDouble(Admission::use).sum();
        List<Sight> others =
                live.stream()
                        .filter(each -> !idOf(each).equals(node) && each.stats().leaders() > 0)
                        .filter(each -> !admitted.containsKey(idOf(each)))
                        .sorted(
                                Comparator.comparingDouble(
                                        each -> useOfLeaders(each, home, groups)))
                        .toList();
        for (Sight other : others) {
            double added = useOfLeaders(other, home, groups);
            if (sharesProcessors(home, other)
                    || (rounds >= pausedUntilRound && canGather(use + added))) {
                admitted.put(idOf(other), new Admission(added, rounds));
                use += added;
            }
        }
    }

    /// An upper bound of what the node's movable leaders would add to the home's use: it includes the node's work as a
    /// follower and gateway. A home that has all replicas applies their entries already.
    private static double useOfLeaders(Sight other, Sight home, long groups) {
        if (sharesProcessors(home, other)) {
            return 0;
        }
        Usage usage = usage(other);
        long load = other.stats().load();
        double movable = load == 0 ? 1 : (double) movableLoad(other) / (double) load;
        int use = home.stats().replicas() >= groups ? usage.ofLeaders() : usage.sustained();
        return usage.scaledTo(usage(home), movable * use);
    }

    /// @param use what the home's would be afterwards
    private boolean canGather(double use) {
        return use < Usage.GATHERED_MAX && !hold.isInForce();
    }

    private static long meanLoadOf(List<Sight> nodes) {
        return sum(nodes, each -> usage(each).meanLoad());
    }

    private static long movableLoad(Sight node) {
        return Math.max(0, node.stats().load() - usage(node).pinnedLoad());
    }

    private static boolean sharesProcessors(Sight one, Sight other) {
        return usage(one).sharesProcessorsWith(usage(other));
    }

    private static long sum(List<Sight> nodes, ToLongFunction<Sight> measure) {
        return nodes.stream().mapToLong(measure).sum();
    }

    private static String zoneOf(Sight node) {
        return node.record().zone();
    }

    private static NodeId idOf(Sight node) {
        return node.record().id();
    }

    private static Usage usage(Sight node) {
        return Check.present(node.stats().usage(), "only nodes that told their usage are weighed");
    }
}
