package io.quorate.raftstore.member;

import io.quorate.raftstore.raft.PeerStatus;
import java.util.TreeMap;

/// Members that say that they know nothing of the group, as their leader hears it. A learner that never
/// acknowledged anything is waiting to be filled. Everybody else must leave and come back as somebody
/// new: there was a replica, and counting on what it acknowledged or voted for would be wrong, and the
/// core never takes that back. A leader that is too new to have heard of any acknowledgement cannot
/// tell, so that goes for every voter. Owned by the loop.
final class Newcomers {
    /// One message may be late; so many in a row, with nothing acknowledged in between, are not.
    private static final int CLAIMS_TO_BELIEVE = 4;

    private final TreeMap<Long, Claims> claims = new TreeMap<>();

    private record Claims(long match, int count) {}

    /// Whether the member must leave the group, to come back as somebody new.
    boolean mustLeave(PeerStatus member) {
        if (member.learner() && member.match() == 0) {
            claims.remove(member.peer());
            return false;
        }
        Claims before = claims.get(member.peer());
        int count = before == null || before.match() != member.match() ? 1 : before.count() + 1;
        claims.put(member.peer(), new Claims(member.match(), count));
        if (count < CLAIMS_TO_BELIEVE) {
            return false;
        }
        claims.remove(member.peer());
        return true;
    }

    /// Leadership is lost: the next leader hears for itself.
    void forget() {
        claims.clear();
    }
}
