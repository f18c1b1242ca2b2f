package io.quorate.raftstore.health;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Link;
import io.quorate.raftstore.internal.ClusterHealth.Member;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a node publishes about itself and its links.
///
/// @param contacts by peer; missing until the peer's first heartbeats were answered or missed
record Report(Verdict verdict, SortedMap<NodeId, Contact> contacts) {
    /// @param isHeard whether the peer's heartbeats arrive
    /// @param roundTripMicros null if the peer does not answer
    record Contact(boolean isHeard, @Nullable Long roundTripMicros) {
        boolean isAnswered() {
            return roundTripMicros != null;
        }
    }

    boolean reaches(NodeId peer) {
        Contact contact = contacts.get(peer);
        return contact != null && contact.isAnswered();
    }

    boolean misses(NodeId peer) {
        Contact contact = contacts.get(peer);
        return contact != null && !contact.isAnswered();
    }

    /// 0 if the peer does not answer.
    long roundTripMicros(NodeId peer) {
        Contact contact = contacts.get(peer);
        Long micros = contact == null ? null : contact.roundTripMicros();
        return micros == null ? 0 : micros;
    }

    /// This report without its links to those peers.
    Report without(Set<NodeId> peers) {
        SortedMap<NodeId, Contact> rest = new TreeMap<>(contacts);
        rest.keySet().removeAll(peers);
        return new Report(verdict, rest);
    }

    boolean reachesMajorityOf(int members) {
        return 2 * (1 + contacts.values().stream().filter(Contact::isAnswered).count()) > members;
    }

    /// Joins the reports of some members into the matrix of all.
    static ClusterHealth combine(
            List<NodeId> members, Set<NodeId> up, Map<NodeId, Report> reports) {
        SortedMap<NodeId, Member> all = new TreeMap<>();
        for (NodeId id : members) {
            Report report = reports.get(id);
            SortedMap<NodeId, Link> links = new TreeMap<>();
            for (NodeId to : members) {
                Contact contact = report == null ? null : report.contacts.get(to);
                if (contact != null) {
                    links.put(to, link(id, to, contact, reports.get(to)));
                }
            }
            Verdict verdict = report == null ? Verdict.NONE : report.verdict;
            all.put(
                    id,
                    new Member(
                            id,
                            up.contains(id),
                            report == null ? null : verdict.figures().vitals(),
                            verdict.faults(),
                            verdict.handicap(),
                            Collections.unmodifiableSortedMap(links)));
        }
        return new ClusterHealth(Collections.unmodifiableSortedMap(all));
    }

    /// A link without answers is up only if the opposite direction is known to be the broken one.
    private static Link link(NodeId from, NodeId to, Contact contact, @Nullable Report receiver) {
        Contact back = receiver == null ? null : receiver.contacts.get(from);
        boolean isOneWay =
                !contact.isHeard() && back != null && back.isHeard() && !back.isAnswered();
        return new Link(from, to, contact.isAnswered() || isOneWay, contact.roundTripMicros());
    }
}
