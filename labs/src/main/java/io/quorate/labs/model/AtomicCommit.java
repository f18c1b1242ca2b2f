package io.quorate.labs.model;

import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One transaction of a coordinator and three participants, which all want to commit.
///
/// The coordinator goes on only when all participants have answered. A participant that waits too
/// long runs the *termination protocol*: it collects the states of the others, and decides if its
/// [Protocol] allows that. Their timeouts differ, which stands for the election of a new coordinator.
final class AtomicCommit implements AutoCloseable {
    static final String COORDINATOR = "coord";
    static final List<String> PARTICIPANTS = List.of("p1", "p2", "p3");

    /// Each participant runs the termination protocol once in this time, until it has decided.
    static final Duration PERIOD = Duration.ofSeconds(1);

    private static final int MAJORITY = 2;
    private static final Duration TIMEOUT_STEP = Duration.ofMillis(200);
    private static final Duration REPLY_TIMEOUT = Duration.ofMillis(50);

    private final Protocol protocol;
    private final ModelNetwork<Message> network;
    private final Coordinator coordinator;
    private final List<Participant> participants = new ArrayList<>();

    enum Protocol {
        /// A participant that has voted yes can only learn the decision.
        TWO_PHASE,

        /// Skeen's protocol: the participants that answer decide, and the others count as dead.
        THREE_PHASE,

        /// Skeen's quorum-based protocol: a commit needs a majority that is pre-committed, and an
        /// abort one that is pre-aborted. No participant is ever both, so only one majority can form.
        THREE_PHASE_WITH_MAJORITY
    }

    enum State {
        WORKING,
        PREPARED,
        PRE_COMMITTED,
        PRE_ABORTED,
        COMMITTED,
        ABORTED;

        boolean isDecided() {
            return this == COMMITTED || this == ABORTED;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    sealed interface Message extends ModelMessage {}

    /// Asks a participant to enter a state.
    private enum Command implements Message {
        PREPARE("Prepare", State.PREPARED),
        PRE_COMMIT("PreCommit", State.PRE_COMMITTED),
        PRE_ABORT("PreAbort", State.PRE_ABORTED),
        COMMIT("Commit", State.COMMITTED),
        ABORT("Abort", State.ABORTED);

        private final String text;
        private final State target;

        Command(String text, State target) {
            this.text = text;
            this.target = target;
        }

        @Override
        public String text() {
            return text;
        }
    }

    private record Inquiry() implements Message {
        @Override
        public String text() {
            return "State?";
        }
    }

    /// A participant's answer to any request. `prepared` is its vote to commit.
    private record Report(State state) implements Message {
        @Override
        public String text() {
            return state.toString();
        }

        @Override
        public boolean isReply() {
            return true;
        }
    }

    AtomicCommit(SimWorld world, Timeline timeline, Protocol protocol) {
        this.protocol = protocol;
        this.network = new ModelNetwork<>(world, timeline);
        this.coordinator = new Coordinator();
        PARTICIPANTS.forEach(name -> participants.add(new Participant(name)));
        List<ModelNode<Message>> nodes = new ArrayList<>(participants);
        nodes.addFirst(coordinator);
        network.start(nodes);
    }

    ModelNetwork<Message> network() {
        return network;
    }

    /// Whether the coordinator has all votes, and has sent its next message.
    boolean hasVotes() {
        return coordinator.command != Command.PREPARE;
    }

    /// Returns the state of each participant, including those that are down.
    Map<String, State> states() {
        Map<String, State> states = new LinkedHashMap<>();
        participants.forEach(each -> states.put(each.name(), each.state));
        return states;
    }

    boolean isAtomic() {
        return !states().values().containsAll(List.of(State.COMMITTED, State.ABORTED));
    }

    @Override
    public void close() {
        network.close();
    }

    private final class Coordinator extends ModelNode<Message> {
        private final Set<String> answered = new HashSet<>();
        private Command command = Command.PREPARE;

        Coordinator() {
            super(COORDINATOR, network);
        }

        @Override
        void start() {
            broadcast(command);
        }

        @Override
        void receive(String from, Message message) {
            if (message.equals(new Report(command.target))
                    && answered.add(from)
                    && answered.size() == PARTICIPANTS.size()) {
                boolean preCommits = command == Command.PREPARE && protocol != Protocol.TWO_PHASE;
                broadcast(preCommits ? Command.PRE_COMMIT : Command.COMMIT);
            }
        }

        private void broadcast(Command next) {
            command = next;
            answered.clear();
            PARTICIPANTS.forEach(participant -> send(participant, next));
        }

        @Override
        List<String> facts() {
            return List.of("phase: " + command.text, "answers: " + answered.size() + " of 3");
        }
    }

    private final class Participant extends ModelNode<Message> {
        private State state = State.WORKING;

        /// The states that this run of the termination protocol has collected.
        private final Map<String, State> known = new HashMap<>();

        /// The PreCommit or PreAbort that this run has sent; null before that.
        private @Nullable Command proposal;

        Participant(String name) {
            super(name, network);
        }

        @Override
        void start() {
            after(TIMEOUT_STEP.multipliedBy(PARTICIPANTS.indexOf(name()) + 1L), this::inquire);
        }

        @Override
        void receive(String from, Message message) {
            switch (message) {
                case Command command -> {
                    obey(command);
                    if (!command.target.isDecided()) {
                        send(from, new Report(state));
                    }
                }
                case Inquiry _ -> {
                    if (state == State.WORKING) {
                        obey(Command.ABORT);
                    }
                    send(from, new Report(state));
                }
                case Report(State reported) -> {
                    known.put(from, reported);
                    if (reported.isDecided()) {
                        obey(reported == State.COMMITTED ? Command.COMMIT : Command.ABORT);
                    }
                    decideIfAccepted();
                }
            }
        }

        private void obey(Command command) {
            boolean isAllowed =
                    switch (command) {
                        case PREPARE -> state == State.WORKING;
                        case PRE_COMMIT, PRE_ABORT -> state == State.PREPARED;
                        case COMMIT, ABORT -> !state.isDecided();
                    };
            if (isAllowed) {
                state = command.target;
                if (state.isDecided()) {
                    event(state == State.COMMITTED ? "commits" : "aborts");
                }
            }
        }

        private void inquire() {
            if (state == State.WORKING) {
                decide(Command.ABORT);
            } else if (!state.isDecided()) {
                known.clear();
                proposal = null;
                event("times out, and asks the others");
                tellOthers(new Inquiry());
                after(REPLY_TIMEOUT, this::terminate);
                after(PERIOD, this::inquire);
            }
        }

        private void terminate() {
            if (state.isDecided()) {
                return;
            }
            known.put(name(), state);
            if (protocol == Protocol.TWO_PHASE) {
                event("is blocked: nobody who answers knows the decision");
                return;
            }
            if (protocol == Protocol.THREE_PHASE && known.size() < PARTICIPANTS.size()) {
                breaksRule("takes the silent nodes for dead");
            }
            int prepared = count(State.PREPARED);
            int preCommitted = count(State.PRE_COMMITTED);
            if (preCommitted > 0 && preCommitted + prepared >= quorum()) {
                propose(Command.PRE_COMMIT);
            } else if (protocol == Protocol.THREE_PHASE) {
                decide(Command.ABORT);
            } else if (count(State.PRE_ABORTED) + prepared >= quorum()) {
                propose(Command.PRE_ABORT);
            } else {
                event("is blocked: it finds no majority");
            }
        }

        private void propose(Command command) {
            proposal = command;
            obey(command);
            known.put(name(), state);
            for (String other : PARTICIPANTS) {
                if (known.get(other) == State.PREPARED) {
                    send(other, command);
                }
            }
            decideIfAccepted();
        }

        private void decideIfAccepted() {
            if (proposal != null && !state.isDecided() && count(proposal.target) >= quorum()) {
                decide(proposal == Command.PRE_COMMIT ? Command.COMMIT : Command.ABORT);
            }
        }

        private void decide(Command decision) {
            obey(decision);
            tellOthers(decision);
        }

        private int quorum() {
            return protocol == Protocol.THREE_PHASE ? known.size() : MAJORITY;
        }

        private int count(State wanted) {
            return Collections.frequency(known.values(), wanted);
        }

        private void tellOthers(Message message) {
            for (String other : PARTICIPANTS) {
                if (!other.equals(name())) {
                    send(other, message);
                }
            }
        }

        @Override
        List<String> facts() {
            return List.of(
                    "state: " + state, state.isDecided() ? "locks: released" : "locks: held");
        }
    }
}
