package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.RaftConfig;
import io.quorate.raftstore.raft.StoreSupport;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.snapshot.ConfStates;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import org.jspecify.annotations.Nullable;

/// A core as it starts from what the log and the state machine hold.
///
/// The two are synced apart. Normally the state machine lies behind, and is given the entries it
/// lacks again. It may lie ahead of the log too, when it applied what others had made durable: then
/// the log restarts, empty, where the state ends (`logRestarted`), which must be durable before
/// anything is appended.
///
/// Of a group that is joined, entries of an earlier life here may be left (`destroyFirst`: up to where
/// they were committed): its state is gone, so they go too.
///
/// A snapshot whose installing was begun and not ended is installed again first (`reinstalled`).
public record Opening(
        GroupLog log,
        Raft raft,
        long appliedIndex,
        boolean logRestarted,
        @Nullable Key reinstalled,
        long destroyFirst) {

    /// @param born the members if no entry ever changed them
    public static Opening of(
            Env env,
            DriverConfig config,
            GroupId group,
            Membership born,
            StateMachine stateMachine,
            GroupLog log,
            SnapshotFiles files,
            StoreSupport support) {
        Key reinstalled = reinstall(group, stateMachine, log, files);
        long applied = stateMachine.appliedIndex();
        long appliedTerm = stateMachine.appliedTerm();
        boolean ahead = applied > log.lastIndex();
        if (ahead) {
            log.compacted(applied, appliedTerm);
        }
        checkMeeting(group, log, applied, appliedTerm);
        Membership kept = stateMachine.members();
        return of(
                env,
                config,
                kept == null ? born : kept,
                kept == null && born.isEmpty(),
                log,
                new LogPosition(applied, appliedTerm),
                ahead,
                reinstalled,
                support);
    }

    /// Of a replica that may have forgotten what it promised. What its state machine holds does not
    /// count either.
    public static Opening ofDamaged(
            Env env, DriverConfig config, GroupLog log, StoreSupport support) {
        return of(
                env,
                config,
                Membership.EMPTY,
                true,
                log,
                new LogPosition(0, 0),
                false,
                null,
                support);
    }

    private record LogPosition(long index, long term) {}

    private static Opening of(
            Env env,
            DriverConfig config,
            Membership members,
            boolean joins,
            GroupLog log,
            LogPosition applied,
            boolean ahead,
            @Nullable Key reinstalled,
            StoreSupport support) {
        HardState found = log.hardState();
        HardState hardState =
                new HardState(
                        Math.max(found.term(), applied.term()),
                        found.term() < applied.term() ? Raft.NONE : found.vote(),
                        Math.max(joins ? log.firstIndex() - 1 : found.commit(), applied.index()),
                        found.leaderTerm());
        RaftConfig raftConfig =
                RaftConfig.builder(env.node().value())
                        .group(log.group().value())
                        .electionTicks(config.electionTicks())
                        .heartbeatTicks(config.heartbeatTicks())
                        .applied(applied.index())
                        .maxUncommittedBytes(config.uncommittedBytesMax())
                        .randomTicks(env.random()::nextInt)
                        .support(support)
                        .announceCommits(false)
                        .commitAfterOwnWrite(true)
                        .build();
        boolean leftOver = joins && found.commit() > 0 && log.lastIndex() == 0;
        Raft raft = new Raft(raftConfig, log, hardState, ConfStates.toCore(members));
        return new Opening(
                log, raft, applied.index(), ahead, reinstalled, leftOver ? found.commit() : 0);
    }

    private static @Nullable Key reinstall(
            GroupId group, StateMachine stateMachine, GroupLog log, SnapshotFiles files) {
        long index = log.installingIndex();
        if (index == 0) {
            return null;
        }
        Key key = new Key(group, index, log.compactedTerm());
        if (stateMachine.appliedIndex() > index) {
            // Only the note of its end is missing. Going back would undo later splits and merges.
            return key;
        }
        try (SnapshotSource snapshot = files.whole(key)) {
            stateMachine.install(snapshot);
        }
        Check.that(
                stateMachine.appliedIndex() == index,
                "a machine holds the snapshot at %d, not %d",
                index,
                stateMachine.appliedIndex());
        return key;
    }

    private static void checkMeeting(GroupId group, GroupLog log, long applied, long appliedTerm) {
        if (applied < log.firstIndex() - 1) {
            throw damaged(
                    "the state of %s ends at entry %d, its log begins after entry %d"
                            .formatted(group, applied, log.firstIndex() - 1));
        }
        if (log.term(applied) != appliedTerm) {
            throw damaged(
                    "the state of %s ends with entry %d of term %d, in its log that is of term %d"
                            .formatted(group, applied, appliedTerm, log.term(applied)));
        }
    }

    private static QuorateException damaged(String what) {
        return new QuorateException(ErrorCode.DATA_CORRUPTED, what)
                .withHint(
                        "The log and the data of this node are not of one piece. Give the node an"
                                + " empty directory, and let it be filled by the"
                                + " others.");
    }
}
