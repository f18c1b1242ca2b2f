package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.ObjLongConsumer;

/// Limits how many groups of a loop campaign or renew their leases at once. Owned by the loop.
///
/// The loss or return of one store gives all groups such work at the same moment. If all began it:
///
/// 1. Their messages would queue for longer than an election timeout.
/// 2. Each group would time out and begin again, which lengthens the queues.
///
/// So a replica with a [Need] is ticked only while it has a *slot*. One that waits for a slot still
/// answers messages, so it votes and follows. To Raft it is a replica with a slow clock, which is
/// always safe: leases go by the stores' support, and not by ticks.
final class TickSlots {
    /// Why a replica needs a slot. Each need has slots of its own, so none waits for another.
    enum Need {
        /// The group has no leader, and a request waits for it.
        URGENT_ELECTION(256, 256),

        /// The group has no leader. Urgent elections queue behind the messages of these.
        ELECTION(128, 128),

        /// A leader without traffic has to ask a member for a new promise, or to bring it up to
        /// date. That is cheaper than an election, but lasts several heartbeats.
        ///
        /// A starting store answers for seconds before it has opened its groups. So renewals begin
        /// with few slots, and get more as they succeed.
        RENEWAL(64, 1_024);

        private final int slotsMin;
        private final int slotsMax;

        Need(int slotsMin, int slotsMax) {
            this.slotsMin = slotsMin;
            this.slotsMax = slotsMax;
        }
    }

    /// A lane gains this many slots when a replica ends its work, and loses one when a slot expires.
    private static final int SLOTS_PER_SUCCESS = 3;

    private final int ticksPerSlotMax;
    private final Map<Need, Lane> lanes = new EnumMap<>(Need.class);

    /// The same lanes in a list, which every round of the loop goes through.
    private final List<Lane> allLanes;

    /// The replicas that have a slot or wait for one. Looked up by key only.
    private final Map<Replica, Ticket> tickets = new HashMap<>();

    private static final class Lane {
        final SequencedSet<Replica> waiting = new LinkedHashSet<>();
        final Need need;
        int slots;
        int takenSlots;

        Lane(Need need) {
            this.need = need;
            slots = need.slotsMin;
        }

        boolean hasFreeSlot() {
            return takenSlots < slots;
        }

        boolean canAdmit() {
            return hasFreeSlot() && !waiting.isEmpty();
        }

        void release(boolean isExpired) {
            takenSlots--;
            int change = isExpired ? -1 : SLOTS_PER_SUCCESS;
            slots =
                    takenSlots == 0 && waiting.isEmpty()
                            ? need.slotsMin
                            : Math.clamp((long) slots + change, need.slotsMin, need.slotsMax);
        }
    }

    private static final class Ticket {
        final Need need;
        final Lane lane;
        boolean hasSlot;

        /// When the replica got its slot. While it waits, since when it has been silent.
        long sinceTick;

        Ticket(Need need, Lane lane, long sinceTick) {
            this.need = need;
            this.lane = lane;
            this.sinceTick = sinceTick;
        }
    }

    /// @param ticksPerSlotMax after this many ticks a replica gives up its slot, so that groups
    ///     without a majority do not hold up the others
    TickSlots(int ticksPerSlotMax) {
        this.ticksPerSlotMax = ticksPerSlotMax;
        for (Need need : Need.values()) {
            lanes.put(need, new Lane(need));
        }
        allLanes = List.copyOf(lanes.values());
    }

    /// Gives a replica a slot or a place in a queue, or takes that away, as it now needs.
    void update(Replica replica, long tick) {
        Ticket ticket = tickets.get(replica);
        Need held = ticket != null && ticket.hasSlot ? ticket.need : null;
        boolean isExpired =
                ticket != null && ticket.hasSlot && tick - ticket.sinceTick >= ticksPerSlotMax;
        if (isExpired) {
            replica.needs().slotExpired();
        }
        Need need = replica.mayAwaitSlot() ? replica.needs().need(isExpired ? null : held) : null;
        if (need == (ticket == null ? null : ticket.need) && !isExpired) {
            return;
        }
        remove(replica, isExpired);
        if (need != null) {
            enqueue(replica, need, tick, !isExpired && replica.needs().campaignsFirst());
        }
    }

    /// Notes that a replica has answered a message. If it has voted, the time that it has waited
    /// must not count towards its own campaign.
    void noteOutput(Replica replica, long tick) {
        Ticket ticket = tickets.get(replica);
        if (ticket != null && !ticket.hasSlot) {
            ticket.sinceTick = tick;
        }
    }

    boolean isWaiting(Replica replica) {
        Ticket ticket = tickets.get(replica);
        return ticket != null && !ticket.hasSlot;
    }

    boolean canAdmit() {
        for (Lane lane : allLanes) {
            if (lane.canAdmit()) {
                return true;
            }
        }
        return false;
    }

    /// Gives a free slot to the next replica, and returns whether there was one.
    ///
    /// @param admitted takes the replica and the number of ticks that it has missed
    boolean admitNext(long tick, ObjLongConsumer<Replica> admitted) {
        for (Lane lane : allLanes) {
            if (lane.canAdmit()) {
                Replica replica = lane.waiting.removeFirst();
                Ticket ticket = Check.present(tickets.get(replica), "who waits has a ticket");
                long missedTicks = tick - ticket.sinceTick;
                lane.takenSlots++;
                ticket.hasSlot = true;
                ticket.sinceTick = tick;
                admitted.accept(replica, missedTicks);
                return true;
            }
        }
        return false;
    }

    void remove(Replica replica) {
        remove(replica, false);
    }

    private void remove(Replica replica, boolean isExpired) {
        Ticket ticket = tickets.remove(replica);
        if (ticket != null && ticket.hasSlot) {
            ticket.lane.release(isExpired);
        } else if (ticket != null) {
            ticket.lane.waiting.remove(replica);
        }
    }

    /// Queues the replicas that are to campaign first at the front, and the others at the back. A
    /// store that has done its own share thus begins that of another store from the opposite end,
    /// and the two split no votes until they meet. Urgent elections are held in their order of arrival.
    private void enqueue(Replica replica, Need need, long tick, boolean campaignsFirst) {
        Lane lane = Check.present(lanes.get(need), "every need has a lane");
        Ticket ticket = new Ticket(need, lane, tick);
        tickets.put(replica, ticket);
        if (lane.hasFreeSlot() && lane.waiting.isEmpty()) {
            lane.takenSlots++;
            ticket.hasSlot = true;
        } else if (campaignsFirst && need == Need.ELECTION) {
            lane.waiting.addFirst(replica);
        } else {
            lane.waiting.addLast(replica);
        }
    }
}
