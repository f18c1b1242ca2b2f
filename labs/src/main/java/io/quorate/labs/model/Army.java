package io.quorate.labs.model;

import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A commander and lieutenants that run OM(1), the oral-messages algorithm of Lamport, Shostak and
/// Pease for one traitor. It assumes that a message arrives within its round, and that the receiver
/// knows the sender. A missing message counts as a retreat, and so does a tie.
final class Army implements AutoCloseable {
    static final String COMMANDER = "commander";

    private static final Duration ROUND = Duration.ofMillis(100);

    private final SimWorld world;
    private final ModelNetwork<Told> network;
    private final List<String> lieutenants;
    private final Traitor traitor;
    private final boolean hasSecondRound;
    private final Map<String, Order> decisions = new TreeMap<>();

    enum Order {
        ATTACK,
        RETREAT;

        Order opposite() {
            return this == ATTACK ? RETREAT : ATTACK;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param lies what the traitor tells each lieutenant; the others hear nothing from it
    record Traitor(String name, Map<String, Order> lies) {}

    private record Told(Order order, boolean isRelayed) implements ModelMessage {
        @Override
        public String text() {
            return (isRelayed ? "Relay " : "Order ") + order;
        }
    }

    /// @param order what the commander orders, if it is loyal
    Army(
            SimWorld world,
            Timeline timeline,
            List<String> lieutenants,
            Order order,
            Traitor traitor,
            boolean hasSecondRound) {
        this.world = world;
        this.network = new ModelNetwork<>(world, timeline);
        this.lieutenants = lieutenants;
        this.traitor = traitor;
        this.hasSecondRound = hasSecondRound;
        List<General> generals = new ArrayList<>();
        generals.add(new Commander(order));
        lieutenants.forEach(name -> generals.add(new Lieutenant(name)));
        network.start(generals);
    }

    /// Runs the rounds, and returns the decision of each loyal lieutenant.
    Map<String, Order> decide() {
        world.runFor(ROUND.multipliedBy(3));
        return decisions;
    }

    @Override
    public void close() {
        network.close();
    }

    private abstract class General extends ModelNode<Told> {
        General(String name) {
            super(name, network);
        }

        final boolean isLoyal() {
            return !traitor.name().equals(name());
        }

        final void tellOthers(Order truth, boolean isRelayed) {
            for (String other : lieutenants) {
                Order said = isLoyal() ? truth : traitor.lies().get(other);
                if (said != null && !other.equals(name())) {
                    send(other, new Told(said, isRelayed));
                }
            }
        }
    }

    private final class Commander extends General {
        private final Order order;

        Commander(Order order) {
            super(COMMANDER);
            this.order = order;
        }

        @Override
        void start() {
            tellOthers(order, false);
        }

        @Override
        void receive(String from, Told told) {
            throw new IllegalStateException(from + " writes to the commander");
        }

        @Override
        List<String> facts() {
            return isLoyal() ? List.of("loyal", "orders: " + order) : List.of("TRAITOR");
        }
    }

    private final class Lieutenant extends General {
        /// The commander's order according to each other general.
        private final Map<String, Order> heard = new TreeMap<>();

        Lieutenant(String name) {
            super(name);
        }

        @Override
        void start() {
            if (hasSecondRound) {
                after(ROUND, () -> tellOthers(heardFrom(COMMANDER), true));
            }
            if (isLoyal()) {
                after(
                        hasSecondRound ? ROUND.multipliedBy(2) : ROUND,
                        hasSecondRound ? this::followMajority : this::followCommander);
            }
        }

        @Override
        void receive(String from, Told told) {
            heard.putIfAbsent(from, told.order());
        }

        private void followMajority() {
            List<Order> votes = sources().stream().map(this::heardFrom).toList();
            boolean attacks = 2 * Collections.frequency(votes, Order.ATTACK) > votes.size();
            Order decision = attacks ? Order.ATTACK : Order.RETREAT;
            decisions.put(name(), decision);
            event(
                    "decides to %s, from the votes %s"
                            .formatted(
                                    decision,
                                    votes.stream()
                                            .map(Order::toString)
                                            .collect(Collectors.joining(", "))));
        }

        private void followCommander() {
            decisions.put(name(), heardFrom(COMMANDER));
            breaksRule("decides to " + heardFrom(COMMANDER) + " without asking the others");
        }

        private List<String> sources() {
            List<String> sources = new ArrayList<>(lieutenants);
            sources.remove(name());
            sources.addFirst(COMMANDER);
            return sources;
        }

        private Order heardFrom(String general) {
            return heard.getOrDefault(general, Order.RETREAT);
        }

        @Override
        List<String> facts() {
            List<String> facts = new ArrayList<>();
            facts.add(isLoyal() ? "loyal" : "TRAITOR");
            sources().forEach(source -> facts.add(fact("from " + source, heard.get(source))));
            if (isLoyal()) {
                facts.add(fact("decision", decisions.get(name())));
            }
            return facts;
        }

        private static String fact(String label, @Nullable Order order) {
            return label + ": " + (order == null ? "none" : order.toString());
        }
    }
}
