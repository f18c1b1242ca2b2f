package io.quorate.raftstore.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.RaftRole;
import io.quorate.raftstore.raft.ready.Ready;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Three replicas whose stores support each other, until they do not.
class LeasesTest {
    private static final ConfState THREE = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private static final int ELECTION_TICKS = 10;

    /// Odd: the second of two heirs.
    private static final long GROUP = 5;

    private final TreeMap<Long, Node> nodes = new TreeMap<>();
    private final ArrayDeque<Message> network = new ArrayDeque<>();
    private final TreeSet<Long> away = new TreeSet<>();
    private int sent;

    LeasesTest() {
        for (long id = 1; id <= 3; id++) {
            nodes.put(id, new Node(id));
        }
    }

    private Node node(long id) {
        return Check.present(nodes.get(id), "there are three");
    }

    private static int promises(Raft leader) {
        LeaseGrounds grounds = leader.leaseGrounds();
        return grounds == null ? 0 : grounds.epochs().size();
    }

    /// A store's support as the test wants it.
    private static final class Support implements StoreSupport {
        final TreeMap<Long, Long> given = new TreeMap<>();
        final TreeMap<Long, Long> received = new TreeMap<>();
        final TreeSet<Long> bound = new TreeSet<>();
        final TreeSet<Long> betterOff = new TreeSet<>();
        boolean healthy = true;

        @Override
        public boolean isBetterOff(long peer) {
            return betterOff.contains(peer);
        }

        @Override
        public long given(long peer) {
            return given.getOrDefault(peer, 0L);
        }

        @Override
        public long received(long peer) {
            return received.getOrDefault(peer, 0L);
        }

        @Override
        public boolean mayBeBound(long peer) {
            return bound.contains(peer);
        }

        @Override
        public boolean isHealthy() {
            return healthy;
        }
    }

    private final class Node {
        final Support support = new Support();
        final MemoryStorage storage = new MemoryStorage(() -> null);
        final Raft raft;

        Node(long id) {
            RaftConfig config =
                    RaftConfig.builder(id)
                            .group(GROUP)
                            .electionTicks(ELECTION_TICKS)
                            .randomTicks(bound -> (int) (id % bound))
                            .support(support)
                            .build();
            raft = new Raft(config, storage, HardState.INITIAL, THREE);
        }

        void work() {
            while (raft.hasReady()) {
                Ready ready = raft.ready();
                network.addAll(ready.messages());
                storage.append(ready.entries());
                for (Message message : ready.gated()) {
                    if (message.to() == raft.id()) {
                        raft.step(message);
                    } else {
                        network.add(message);
                    }
                }
                if (ready.logMark() != null) {
                    raft.logDurable(ready.logMark().leaderTerm(), ready.logMark().index());
                }
                if (!ready.committed().isEmpty()) {
                    raft.applied(ready.committed().getLast().index());
                }
            }
        }
    }

    /// Delivers until nobody says anything; those away hear and say nothing.
    private void talk() {
        nodes.values().forEach(Node::work);
        while (!network.isEmpty()) {
            Message message = network.remove();
            if (!away.contains(message.from()) && !away.contains(message.to())) {
                sent++;
                Node to = node(message.to());
                to.raft.step(message);
                to.work();
            }
        }
    }

    /// Time passes for those who are not quiet, as under the driver.
    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            nodes.values().stream()
                    .map(node -> node.raft)
                    .filter(raft -> !raft.isQuiet())
                    .forEach(Raft::tick);
            talk();
        }
    }

    private void support(long from, long to, long epoch) {
        node(from).support.given.put(to, epoch);
        node(to).support.received.put(from, epoch);
        node(from).raft.supportChanged();
        node(to).raft.supportChanged();
        talk();
    }

    private void supportAll(long epoch) {
        for (long from : nodes.keySet()) {
            for (long to : nodes.keySet()) {
                if (from != to) {
                    support(from, to, epoch);
                }
            }
        }
    }

    private Raft led() {
        supportAll(7);
        node(1L).raft.campaign();
        talk();
        tick(4);
        Raft leader = node(1L).raft;
        assertThat(leader.role()).isEqualTo(RaftRole.LEADER);
        return leader;
    }

    @Test
    void idleGroupIsQuietAndReadsByItsLease() {
        Raft leader = led();
        leader.propose(List.of(ByteSlice.utf8("x")));
        talk();
        tick(4);
        assertThat(nodes.values()).allMatch(node -> node.raft.isQuiet());
        assertThat(promises(leader)).isEqualTo(2);
        sent = 0;
        tick(5 * ELECTION_TICKS);
        assertThat(sent).as("messages of an idle group").isZero();
        assertThat(leader.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void leaderWithoutSupportStepsDown() {
        Raft leader = led();
        support(2, 1, 0);
        assertThat(leader.role()).as("one of two is enough").isEqualTo(RaftRole.LEADER);
        support(3, 1, 0);
        assertThat(leader.role()).isEqualTo(RaftRole.FOLLOWER);
        assertThat(leader.leaseGrounds()).isNull();
    }

    private void fallBehind(long peer) {
        node(1L).support.betterOff.add(peer);
        node(1L).raft.supportChanged();
        talk();
    }

    @Test
    void slowLeaderYieldsOnlyToAQuorumThatIsBetterOff() {
        Raft leader = led();
        fallBehind(2);
        assertThat(promises(leader)).isEqualTo(2);

        fallBehind(3);
        tick(1);
        assertThat(node(3L).raft.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void slowReplicaAcceptsATransfer() {
        Raft slow = led();
        fallBehind(2);
        fallBehind(3);
        tick(1);

        node(3L).raft.transferLeadership(1);
        talk();
        slow.supportChanged();
        assertThat(slow.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void slowLeaderRepeatsReleasesThatWereLost() {
        led();
        away.add(1L);
        fallBehind(2);
        fallBehind(3);
        away.clear();

        tick(2 * ELECTION_TICKS);
        assertThat(node(3L).raft.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void hungLeaderRepeatsReleasesThatWereLost() {
        Raft leader = led();
        away.add(1L);
        node(1L).support.healthy = false;
        leader.supportChanged();
        talk();
        away.clear();

        tick(2 * ELECTION_TICKS);
        assertThat(node(3L).raft.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void slowReplicaLeadsIfNoOtherDoes() {
        Raft slow = led();
        node(2L).support.healthy = false;
        node(3L).support.healthy = false;
        fallBehind(2);
        fallBehind(3);
        tick(4 * ELECTION_TICKS);
        assertThat(slow.role()).isEqualTo(RaftRole.FOLLOWER);

        tick(3 * ELECTION_TICKS);
        slow.supportChanged();
        assertThat(slow.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void heirOfALostLeaderIsElectedAtOnce() {
        led();
        assertThat(nodes.values()).allMatch(node -> node.raft.heir() == 3);
        away.add(1L);
        support(2, 1, 0);
        support(3, 1, 0);
        assertThat(node(2L).raft.heir()).isEqualTo(3);
        tick(1);
        assertThat(node(3L).raft.role()).isEqualTo(RaftRole.LEADER);
        assertThat(node(3L).raft.heir()).isEqualTo(2);
    }

    @Test
    void heirThatFindsNoMajorityAsksAsRarelyAsOthers() {
        led();
        away.add(1L);
        sent = 0;
        support(3, 1, 0);
        tick(1);
        assertThat(sent).as("messages at once").isPositive();
        int atOnce = sent;
        tick(ELECTION_TICKS);
        assertThat(node(3L).raft.role()).isNotEqualTo(RaftRole.LEADER);
        assertThat(sent).isLessThanOrEqualTo(atOnce * ELECTION_TICKS / 2);
    }

    @Test
    void anotherIsElectedSoonWhereTheHeirLacksEntries() {
        Raft leader = led();
        away.add(3L);
        leader.propose(List.of(ByteSlice.utf8("x")));
        talk();
        away.clear();
        away.add(1L);
        support(2, 1, 0);
        support(3, 1, 0);
        tick(ELECTION_TICKS);
        assertThat(node(2L).raft.role()).isEqualTo(RaftRole.LEADER);
    }

    @Test
    void promisedFollowerVotesForNobodyElse() {
        Raft leader = led();
        away.add(1L);
        support(2, 1, 0);
        tick(4 * ELECTION_TICKS);
        assertThat(node(2L).raft.role()).isNotEqualTo(RaftRole.LEADER);
        assertThat(node(3L).raft.leader()).isEqualTo(1);
        assertThat(promises(leader)).as("that of the other follower still counts").isPositive();
    }

    /// The leader's replica is gone, though its store is not, and nobody told the others.
    @Test
    void promiseEndsWhenTheLeaderIsRemindedOfIt() {
        Raft leader = led();
        away.addAll(List.of(2L, 3L));
        leader.step(new Message.Heartbeat(3, 1, leader.term() + 1, 0, 0));
        talk();
        assertThat(leader.role()).isEqualTo(RaftRole.FOLLOWER);
        away.clear();
        Raft other = node(2L).raft;
        other.step(new Message.VoteRequest(3, 2, other.term() + 1, 1, 9, true, false));
        assertThat(new ArrayList<>(other.ready().messages()))
                .containsExactly(new Message.LeaseHeld(2, 1, 0, 1));
        leader.step(new Message.LeaseHeld(2, 1, 0, 1));
        talk();
        assertThat(other.isQuiet()).isFalse();
    }

    /// The leader's store missed some answers, so it stepped down, and nobody heard it say so. Its
    /// followers' stores support it all the time: they would follow it for ever.
    @Test
    void leaderThatAsksForVotesLeadsNoMore() {
        Raft leader = led();
        node(1L).support.received.clear();
        away.addAll(List.of(2L, 3L));
        leader.supportChanged();
        talk();
        assertThat(leader.role()).isEqualTo(RaftRole.FOLLOWER);
        away.clear();
        node(1L).support.received.putAll(Map.of(2L, 7L, 3L, 7L));
        leader.supportChanged();
        tick(3 * ELECTION_TICKS);
        assertThat(nodes.values()).anyMatch(node -> node.raft.role() == RaftRole.LEADER);
    }

    @Test
    void aFailedTransferEndsTheLeaseUntilAReelection() {
        Raft leader = led();
        away.add(2L);
        leader.transferLeadership(2);
        assertThat(leader.leaseGrounds()).isNull();
        tick(2 * ELECTION_TICKS);
        assertThat(leader.leaseGrounds()).isNull();

        long term = leader.term();
        leader.regainLease();
        tick(4);
        assertThat(leader.term()).isEqualTo(term + 1);
        assertThat(leader.leaseGrounds()).isNotNull();
    }

    @Test
    void whoMayBeBoundNeitherVotesNorCampaigns() {
        Node node = node(2L);
        node.support.bound.add(1L);
        node.raft.campaign();
        assertThat(node.raft.role()).isEqualTo(RaftRole.FOLLOWER);
        node.raft.step(new Message.VoteRequest(3, 2, 1, 0, 0, false, false));
        assertThat(node.raft.hasReady()).as("no answer").isFalse();
        node.raft.step(new Message.VoteRequest(1, 2, 1, 0, 0, false, false));
        assertThat(node.raft.ready().gated())
                .as("the one who may have the promise may have the vote")
                .containsExactly(new Message.VoteReply(2, 1, 1, false, false));
    }

    @Test
    void storeThatHangsDoesNotCampaign() {
        Node node = node(2L);
        node.support.healthy = false;
        node.raft.campaign();
        assertThat(node.raft.role()).isEqualTo(RaftRole.FOLLOWER);
    }
}
