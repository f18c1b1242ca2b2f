package io.quorate.raftstore.raft;

import java.util.List;

/// Bugs that the field has met, and the textbook's, as changes to the source of the core.
final class Mutants {
    static final List<Mutant> ALL =
            List.of(
                    new Mutant(
                            "a vote is taken back on stepping down within the term",
                            "CCF PR 8094",
                            "search birth",
                            "RaftState.java",
                            """
                                    if (newTerm > term) {
                            """,
                            """
                                    if (newTerm >= term) {
                            """),
                    new Mutant(
                            "a second vote is given in a term",
                            "Raft paper, 5.2",
                            "search birth",
                            "Election.java",
                            "replica.vote() == candidate",
                            "replica.vote() == candidate || replica.leader() == Raft.NONE"),
                    new Mutant(
                            "a vote that was only seen counts as granted",
                            "openraft PR 1220, databend PR 16175",
                            "test RaftTest seenVoteIsNotAGrantedVote",
                            "Election.java",
                            "record(reply.from(), !reply.rejected())",
                            "record(reply.from(), true)"),
                    new Mutant(
                            "the vote is not written with its term",
                            "hashicorp/raft 661",
                            "test RaftTest voteAloneIsWrittenBeforeItIsGiven",
                            "Raft.java",
                            """

                                                    || hardState.vote() != hardStateSeen.vote();\
                            """,
                            ";"),
                    new Mutant(
                            "the hard state leaves the vote out",
                            "hashicorp/raft 661",
                            "search birth",
                            "RaftState.java",
                            "new HardState(term, vote, log",
                            "new HardState(term, Raft.NONE, log"),
                    new Mutant(
                            "a vote leaves before it is durable",
                            "thesis, 3.8",
                            "search birth",
                            "Outbox.java",
                            "case Message.AppendReply _, Message.VoteReply _ -> true;",
                            """
                            case Message.AppendReply _ -> true;
                                        case Message.VoteReply vote -> vote.from() == vote.to();\
                            """),
                    new Mutant(
                            "votes go to logs that lack entries",
                            "thesis, 3.6.1",
                            "search figure8",
                            "Election.java",
                            "replica.log.isUpToDate(request.logTerm(), request.index())",
                            "true"),
                    new Mutant(
                            "the longer log wins, whatever its terms",
                            "Raft paper, figure 8",
                            "soup 3 changes",
                            "ReplicaLog.java",
                            "return term > own || (term == own && index >= lastIndex());",
                            "return index >= lastIndex();"),
                    new Mutant(
                            "a pre-vote raises the receiver's term",
                            "thesis, 9.6",
                            "scenario prevote_raises_no_term",
                            "Steps.java",
                            "return !request.preVote();",
                            "return true;"),
                    new Mutant(
                            "late pre-votes count in the election",
                            "thesis, 9.6",
                            "test RaftTest latePreVotesDoNotCountInTheElection",
                            "Election.java",
                            "if (replica.role() != asking) {",
                            """
                            if (replica.role() != asking && replica.role() != RaftRole.CANDIDATE) {\
                            """),
                    new Mutant(
                            "a campaign with a committed change not applied",
                            "etcd 7625, 11284",
                            "test RaftTest noCampaignWhileACommittedMembershipChangeIsNotApplied",
                            "Election.java",
                            " && !replica.log.hasUnappliedConfChange(CONF_SCAN_PAGE_BYTES)",
                            ""),
                    new Mutant(
                            "learners campaign",
                            "thesis, 4.2.1",
                            "scenario learner",
                            "Election.java",
                            "return replica.tracker.isVoter(replica.id) &&",
                            "return replica.tracker.of(replica.id) != null &&"),
                    new Mutant(
                            "a leader nobody answers goes on",
                            "thesis, 6.2",
                            "scenario check_quorum",
                            "Raft.java",
                            "if (!replica.tracker.quorumActive()) {",
                            "if (replica.tracker.progress().isEmpty()) {"),
                    new Mutant(
                            "a hand-over before the successor has the log",
                            "thesis, 3.10",
                            "scenario transfer_waits_for_the_log",
                            "Replication.java",
                            """
                            if (progress.match() == replica.log.lastIndex()) {
                                        sendTimeoutNow(transferee);\
                            """,
                            """
                            if (progress.match() >= 0) {
                                        sendTimeoutNow(transferee);\
                            """),
                    new Mutant(
                            "an acknowledgement leaves before it is durable",
                            "thesis, 3.8",
                            "search led",
                            "Outbox.java",
                            "case Message.AppendReply _, Message.VoteReply _ -> true;",
                            """
                            case Message.VoteReply _ -> true;
                                        case Message.AppendReply ack -> ack.from() == ack.to();\
                            """),
                    new Mutant(
                            "a leader counts itself before its disk does",
                            "thesis, 10.2.1",
                            "test RaftTest leaderCountsItselfOnlyOnceDurable",
                            "Replication.java",
                            "// The own acknowledgement counts",
                            "replica.tracker.of(replica.id).acknowledged(last, 1); //"),
                    new Mutant(
                            "old entries are committed by counting",
                            "Raft paper, figure 8",
                            "search recount",
                            "Replication.java",
                            """
                            index <= replica.log.commit() || !replica.log.matches(index, replica.term())\
                            """,
                            "index <= replica.log.commit()"),
                    new Mutant(
                            "no entry opens a term",
                            "tikv 6340",
                            "scenario election",
                            "Replication.java",
                            """
                                    append(EntryKind.NORMAL, List.of(ByteSlice.EMPTY));
                            """,
                            ""),
                    new Mutant(
                            "a heartbeat commits what the follower never acknowledged",
                            "thesis, 3.3",
                            "soup 3 changes",
                            "Replication.java",
                            "Math.min(progress.match(), replica.log.commit())",
                            "replica.log.commit()"),
                    new Mutant(
                            "a follower commits past what the append covers",
                            "Raft paper, figure 2",
                            "test RaftTest followerCommitsOnlyWhatTheAppendCovers",
                            "Following.java",
                            "log.commitTo(Math.min(append.commit(), last))",
                            "log.commitTo(Math.min(append.commit(), log.lastIndex()))"),
                    new Mutant(
                            "every append cuts off what follows it",
                            "Raft paper, figure 2",
                            "search led",
                            "ReplicaLog.java",
                            "if (!matches(entry.index(), entry.term())) {",
                            "if (entry.index() > commit) {"),
                    new Mutant(
                            "the previous entry is compared by index only",
                            "thesis, 3.5",
                            "search figure8",
                            "ReplicaLog.java",
                            """
                                    if (!matches(prevIndex, prevTerm)) {
                                        return false;\
                            """,
                            """
                                    if (!knowsTerm(prevIndex)) {
                                        return false;\
                            """),
                    new Mutant(
                            "messages of earlier terms are heard",
                            "thesis, 3.3",
                            "search figure8",
                            "Steps.java",
                            "answerStale(message);",
                            "answerStale(message); dispatch(message);"),
                    new Mutant(
                            "a durable mark counts whoever led then (ABA)",
                            "cockroach 124440",
                            "test RaftTest markOfAnEarlierLeaderIsIgnored",
                            "ReplicaLog.java",
                            "if (markTerm == leaderTerm) {",
                            "if (markTerm > 0) {"),
                    new Mutant(
                            "any matching append makes the whole log the leader's",
                            "cockroach 124440",
                            "test RaftTest markCarriesTheTermOnlyOfALeaderThatConfirmedTheWholeLog",
                            "ReplicaLog.java",
                            "if (lastIndex() == prevIndex + entries.size()) {",
                            "if (lastIndex() >= prevIndex) {"),
                    new Mutant(
                            "committed entries are applied before the own disk has them",
                            "thesis, 10.2.1",
                            "test RaftTest committedEntriesWaitForTheOwnDiskUnlessToldOtherwise",
                            "ReplicaLog.java",
                            "Math.min(commit, tail.first() - 1)",
                            "commit"),
                    new Mutant(
                            "half of an even group is a majority",
                            "",
                            "scenario quorum/majority_commits",
                            "quorum/Majority.java",
                            "2 * count > size()",
                            "2 * count >= size()"),
                    new Mutant(
                            "a snapshot takes back what is committed",
                            "",
                            "scenario snapshot_behind_compacted_log_is_ignored",
                            "Following.java",
                            "snapshot.index() <= log.commit()",
                            "false"),
                    new Mutant(
                            "a snapshot does not bring its membership",
                            "",
                            "scenario snapshot_brings_members",
                            "Following.java",
                            """
                                    membership.restore(snapshot.confState());
                            """,
                            ""),
                    new Mutant(
                            "appends overtake the in-flight limit",
                            "",
                            "scenario inflight_limit",
                            "progress/Flow.java",
                            "size() < appendsMax",
                            "size() <= appendsMax"),
                    new Mutant(
                            "commit counts the incoming half only",
                            "thesis, 4.3",
                            "scenario quorum/joint_commits",
                            "quorum/JointQuorum.java",
                            """
                            return outgoing.isEmpty() ? first : Math.min(first, outgoing.committedIndex(acknowledged));\
                            """,
                            "return first;"),
                    new Mutant(
                            "elections count the incoming half only",
                            "thesis, 4.3",
                            "search joined",
                            "quorum/JointQuorum.java",
                            " && outgoing.isMetBy(agrees)",
                            ""),
                    new Mutant(
                            "the joint configuration has no outgoing half",
                            "camunda 60086",
                            "search change",
                            "Reconfiguration.java",
                            "new Members(roles, formerVoters,",
                            "new Members(roles, Majority.EMPTY,"),
                    new Mutant(
                            "a recovered joint configuration is left before it commits",
                            "camunda 60086",
                            "test RaftTest foundJointConfigurationIsLeftOnceAllThatWasFoundIsApplied",
                            "ConfChanges.java",
                            "replica.log.applied() >= replica.pendingConfIndex",
                            "replica.log.applied() >= 0"),
                    new Mutant(
                            "a change is taken while another is not applied",
                            "etcd 7280",
                            "test RaftTest secondMembershipChangeWaitsForTheFirst",
                            "ConfChanges.java",
                            "pendingConfIndex <= replica.log.applied()",
                            "pendingConfIndex <= replica.log.lastIndex()"),
                    new Mutant(
                            "a new leader forgets that a change may be under way",
                            "etcd-io/raft 456",
                            "scenario conf_change_after_election",
                            "RaftState.java",
                            "pendingConfIndex = log.lastIndex();",
                            "pendingConfIndex = 0;"),
                    new Mutant(
                            "a change takes effect when it is appended",
                            "etcd 7625, 11284",
                            "scenario joint_change",
                            "ConfChanges.java",
                            """
                                    replica.pendingConfIndex = replica.log.lastIndex();
                            """,
                            """
                                    replica.pendingConfIndex = replica.log.lastIndex();
                                    apply(change);
                            """),
                    new Mutant(
                            "two voters are swapped in one step",
                            "thesis, 4.1",
                            "scenario confchange/simple",
                            "quorum/Majority.java",
                            "count(other::contains) <= 1",
                            "count(other::contains) <= 2"),
                    new Mutant(
                            "acknowledgements of learners count",
                            "thesis, 4.2.1",
                            "scenario learner",
                            "progress/ProgressTracker.java",
                            "return members.quorum().committedIndex(this::matchOf);",
                            """
                            return io.quorate.raftstore.raft.quorum.Majority.of(members.all()).committedIndex(this::matchOf);\
                            """),
                    new Mutant(
                            "reads are answered before a commit in the term",
                            "tikv 6340",
                            "scenario read_index",
                            "Reads.java",
                            "replica.rounds.hasWaiting() && replication.committedInTerm()",
                            "replica.rounds.hasWaiting()"),
                    new Mutant(
                            "reads outlive the leadership they were asked in",
                            "tikv 10347",
                            "test RaftTest readsOfALostLeadershipAreDropped",
                            "RaftState.java",
                            """
                                    rounds = new ReadRounds();
                                    leases\
                            """,
                            "        leases"),
                    new Mutant(
                            "reads are confirmed by the leader alone",
                            "tikv 16069",
                            "test RaftTest ownReadsAndThoseOfFollowersShareARound",
                            "ReadRounds.java",
                            "quorum.committedIndex(peer -> answered.getOrDefault(peer, 0L))",
                            "round"),
                    new Mutant(
                            "an answer to an earlier round confirms later reads",
                            "",
                            "test RaftTest answerToAnEarlierRoundConfirmsNoLaterRead",
                            "ReadRounds.java",
                            "answered.merge(peer, answeredRound, Math::max);",
                            "answered.merge(peer, round, Math::max);"),
                    new Mutant(
                            "a vote is given in spite of a promise to the leader",
                            "",
                            "search leases",
                            "Leases.java",
                            "return (isPromised() && candidate != promisedTo) ||",
                            "return"),
                    new Mutant(
                            "a replica campaigns in spite of its promise",
                            "",
                            "search leases",
                            "Leases.java",
                            "!support.isHealthy() || isPromised() ||",
                            "!support.isHealthy() ||"),
                    new Mutant(
                            "a leader reads by its lease after asking for its successor",
                            "tikv 9208",
                            "search leases",
                            "Leases.java",
                            "if (!replica.isLeader() || handedOver) {",
                            "if (!replica.isLeader()) {"),
                    new Mutant(
                            "a store that starts again forgets what it promised",
                            "",
                            "test LeasesTest whoMayBeBoundNeitherVotesNorCampaigns",
                            "Leases.java",
                            "peer != candidate && support.mayBeBound(peer)",
                            "peer == candidate && support.mayBeBound(peer)"),
                    new Mutant(
                            "who is refused a vote does not learn that the members changed",
                            "tikv/raft-rs, maybe_commit_by_vote",
                            "scenario refused_vote_tells_commit",
                            "Election.java",
                            "if (reply.commit() > 0\n",
                            "if (reply.commit() < 0\n"),
                    new Mutant(
                            "a leader that campaigns again is still followed",
                            "",
                            "test LeasesTest leaderThatAsksForVotesLeadsNoMore",
                            "Leases.java",
                            "promisedTo == candidate && promisedTerm < term",
                            "false"),
                    new Mutant(
                            "a leader whose stores left it goes on",
                            "tikv 19626",
                            "test LeasesTest leaderWithoutSupportStepsDown",
                            "Leases.java",
                            "(supported && !enough)",
                            "false"));

    private Mutants() {}
}
