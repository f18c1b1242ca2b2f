package io.quorate.labs.model;

import io.quorate.common.env.RandomSource;
import io.quorate.labs.model.Army.Order;
import io.quorate.labs.model.Army.Traitor;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Shows that four generals outvote one traitor with a second round, and that three do not.
public final class GeneralsLab {
    private static final List<String> LIEUTENANTS = List.of("lt1", "lt2", "lt3");

    private final SimWorld world;
    private final Timeline timeline;
    private final RandomSource random;

    private GeneralsLab(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
        this.random = world.random("traitor");
    }

    public static void run(SimWorld world, Timeline timeline, boolean isRuleOff) {
        GeneralsLab lab = new GeneralsLab(world, timeline);
        lab.lyingCommander(!isRuleOff);
        if (!isRuleOff) {
            lab.lyingLieutenant();
            lab.threeGenerals();
        }
    }

    private void lyingCommander(boolean hasSecondRound) {
        Order order = anyOrder();
        Map<String, Order> lies = tellingAll(order);
        lies.put(anyLieutenant(), order.opposite());
        Traitor traitor = new Traitor(Army.COMMANDER, lies);
        try (Army army = new Army(world, timeline, LIEUTENANTS, order, traitor, hasSecondRound)) {
            timeline.part("Four generals. The commander is a traitor, and gives different orders.");
            timeline.explain(
                    """
                    The loyal lieutenants must all do the same, and must obey a loyal commander. Nobody knows
                    who the traitor is. After one round, a lieutenant cannot tell what the others were told.
                    So in a second round each relays its order, and then follows the majority of what it heard.
                    """);
            timeline.check("the loyal lieutenants agree", outcomes(army).size() == 1);
        }
    }

    private void lyingLieutenant() {
        Order order = anyOrder();
        Traitor traitor = new Traitor(anyLieutenant(), tellingAll(order.opposite()));
        try (Army army = new Army(world, timeline, LIEUTENANTS, order, traitor, true)) {
            timeline.part(
                    "Four generals. Now " + traitor.name() + " is the traitor, and relays a lie.");
            timeline.check(
                    "the loyal lieutenants obey a loyal commander",
                    outcomes(army).equals(Set.of(order)));
            timeline.explain(
                    """
                    If the commander lies, all lieutenants are loyal and count the same three votes. If a
                    lieutenant lies, two of the three votes are still the true order.
                    """);
        }
    }

    private void threeGenerals() {
        Traitor traitor = new Traitor("lt2", tellingAll(Order.RETREAT));
        List<String> two = LIEUTENANTS.subList(0, 2);
        try (Army army = new Army(world, timeline, two, Order.ATTACK, traitor, true)) {
            timeline.part("Only three generals. The commander is loyal, and lt2 relays a lie.");
            timeline.check(
                    "among three generals, a traitor makes a loyal lieutenant disobey",
                    outcomes(army).equals(Set.of(Order.RETREAT)));
            timeline.explain(
                    """
                    A tie counts as a retreat, but no other rule would do. lt1 would hear exactly the same if
                    the commander were the traitor and lt2 loyal. If lieutenants obey in a tie, such a
                    commander splits them. More rounds do not help either: without signatures, f traitors take
                    3f + 1 generals and f + 1 rounds. The rounds also assume that messages arrive in time.
                    """);
        }
    }

    /// Lets the army decide, and returns the distinct decisions of its loyal lieutenants.
    private Set<Order> outcomes(Army army) {
        Map<String, Order> decisions = army.decide();
        timeline.event(
                "",
                decisions.entrySet().stream()
                        .map(each -> each.getKey() + " will " + each.getValue())
                        .collect(Collectors.joining(", ")));
        return Set.copyOf(decisions.values());
    }

    private static Map<String, Order> tellingAll(Order order) {
        Map<String, Order> lies = new HashMap<>();
        LIEUTENANTS.forEach(name -> lies.put(name, order));
        return lies;
    }

    private Order anyOrder() {
        return random.nextInt(2) == 0 ? Order.ATTACK : Order.RETREAT;
    }

    private String anyLieutenant() {
        return LIEUTENANTS.get(random.nextInt(LIEUTENANTS.size()));
    }
}
