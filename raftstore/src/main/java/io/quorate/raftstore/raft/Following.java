package io.quorate.raftstore.raft;

import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;

/// The follower's side of the log: taking over what the leader of the current term sends.
final class Following {
    private final RaftState replica;
    private final ConfChanges membership;

    Following(RaftState replica, ConfChanges membership) {
        this.replica = replica;
        this.membership = membership;
    }

    void receiveAppend(Message.Append append) {
        ReplicaLog log = replica.log;
        if (append.index() < log.commit()) {
            // Everything up to the commit index agrees; tell the leader to go on from there.
            accept(append.from(), log.commit());
            return;
        }
        if (log.maybeAppend(append.term(), append.logTerm(), append.index(), append.entries())) {
            long last = append.index() + append.entries().size();
            log.commitTo(Math.min(append.commit(), last));
            accept(append.from(), last);
            return;
        }
        // The logs disagree at `index`, and so wherever our term is above the leader's there.
        long hint =
                log.lastIndexNotAfterTerm(
                        Math.min(append.index(), log.lastIndex()), append.logTerm());
        replica.outbox.send(
                new Message.AppendReply(
                        replica.id,
                        append.from(),
                        replica.term(),
                        append.index(),
                        true,
                        hint,
                        log.termOrZero(hint)));
    }

    void receiveHeartbeat(Message.Heartbeat heartbeat) {
        commitTo(heartbeat.commit());
        replica.outbox.send(
                new Message.HeartbeatReply(
                        replica.id, heartbeat.from(), replica.term(), heartbeat.readRound()));
    }

    /// A leader says what is committed of what this replica has acknowledged as durable. If the log ends
    /// before that, the disk lost what it had synced.
    void commitTo(long index) {
        if (index > replica.log.lastIndex()) {
            replica.forgottenIndex = index;
        } else {
            replica.log.commitTo(index);
        }
    }

    /// A snapshot proves that its last entry is committed. The log is replaced only if it lacks that entry (Raft paper,
    /// figure 13). A snapshot whose configuration omits this replica is ignored.
    void receiveSnapshot(Message.InstallSnapshot install) {
        ReplicaLog log = replica.log;
        Snapshot snapshot = install.snapshot();
        if (snapshot.confState().toMembers().all().contains(replica.id)) {
            boolean covered =
                    snapshot.index() <= log.commit()
                            || log.matches(snapshot.index(), snapshot.term());
            if (!covered) {
                log.restore(replica.term(), snapshot);
                membership.restore(snapshot.confState());
            }
            log.commitTo(snapshot.index());
        }
        accept(install.from(), log.commit());
    }

    void accept(long leader, long index) {
        replica.outbox.send(
                new Message.AppendReply(replica.id, leader, replica.term(), index, false, 0, 0));
    }
}
