package io.quorate.labs.model;

import io.quorate.common.env.RandomSource;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;

/// Shows why a handshake takes three messages: with two, a server cannot tell a new request for a
/// connection from an old copy of one.
///
/// The client picks a number x for a connection, and the server a number y. They stand for TCP's
/// initial sequence numbers. A connection carries one payment, and then both ends forget it.
public final class HandshakeLab {
    private static final String CLIENT = "client";
    private static final String SERVER = "server";
    private static final int AMOUNT = 10;

    /// The y of a segment that has none.
    private static final int NONE = 0;

    private static final Duration RETRANSMISSION = Duration.ofMillis(100);
    private static final Duration PART = Duration.ofSeconds(1);

    private enum Type {
        SYN,
        SYN_ACK,
        ACK,
        PAY,
        DONE,
        RST
    }

    private enum State {
        CLOSED("closed"),
        OPENING("not open yet"),
        OPEN("open");

        private final String text;

        State(String text) {
            this.text = text;
        }
    }

    private record Segment(Type type, int x, int y) implements ModelMessage {
        @Override
        public String text() {
            return type.name().replace('_', '-') + " x=" + x + (y == NONE ? "" : " y=" + y);
        }

        @Override
        public boolean isReply() {
            return type == Type.SYN_ACK || type == Type.DONE;
        }
    }

    private HandshakeLab() {}

    public static void run(SimWorld world, Timeline timeline, boolean isRuleOff) {
        try (ModelNetwork<Segment> network = new ModelNetwork<>(world, timeline)) {
            RandomSource random = world.random("connection numbers");
            Client client = new Client(network, 10 + random.nextInt(30), isRuleOff);
            Server server = new Server(network, 50 + random.nextInt(30), isRuleOff);
            network.start(List.of(client, server));
            network.delayNext(segment -> segment.type() == Type.SYN, PART.plusMillis(10));
            network.delayNext(segment -> segment.type() == Type.PAY, PART.plusMillis(12));

            timeline.part(
                    "The client pays 10. The network holds up the first SYN and the first PAY.");
            timeline.explain(
                    """
                    The client picks a new number x for the connection, and the server a new number y. A side
                    that gets its own number back knows that the other is answering now. The client repeats
                    what stays unanswered, since it cannot tell a late message from a lost one.
                    """);
            world.runFor(PART);
            timeline.check(
                    "the payment gets through",
                    server.received == AMOUNT && client.state == State.CLOSED);

            timeline.part("Both ends have forgotten the connection. Now the old copies arrive.");
            world.runFor(PART);
            timeline.event(
                    SERVER,
                    "has received %d, and the client meant to pay %d"
                            .formatted(server.received, AMOUNT));
            timeline.check("the payment is made once", server.received == AMOUNT);
            timeline.check("an old SYN opens no connection", server.connections == 1);
            timeline.explain(
                    """
                    Each side must send a new number and get it back. That is four steps, and the server's two
                    share a message. After only two messages the server has no proof that the SYN is new,
                    unless it relies on clocks or remembers old connections for as long as a copy may live.
                    The third message does not solve the two generals' problem: it can be lost too.
                    """);
        }
    }

    private static final class Client extends ModelNode<Segment> {
        private final int x;
        private final boolean isRuleOff;
        private State state = State.CLOSED;

        Client(ModelNetwork<Segment> network, int x, boolean isRuleOff) {
            super(CLIENT, network);
            this.x = x;
            this.isRuleOff = isRuleOff;
        }

        @Override
        void start() {
            state = State.OPENING;
            repeatWhile(State.OPENING, new Segment(Type.SYN, x, NONE));
        }

        @Override
        void receive(String from, Segment segment) {
            if (state == State.CLOSED || segment.x() != x) {
                if (segment.type() == Type.SYN_ACK) {
                    event("is not asking for that connection");
                    send(from, new Segment(Type.RST, segment.x(), segment.y()));
                }
            } else if (segment.type() == Type.SYN_ACK && state == State.OPENING) {
                state = State.OPEN;
                // Any message that returns y would be the third one of the handshake.
                int y = isRuleOff ? NONE : segment.y();
                if (!isRuleOff) {
                    send(from, new Segment(Type.ACK, x, y));
                }
                repeatWhile(State.OPEN, new Segment(Type.PAY, x, y));
            } else if (segment.type() == Type.DONE) {
                state = State.CLOSED;
                event("has paid, and closes");
            }
        }

        private void repeatWhile(State waiting, Segment segment) {
            send(SERVER, segment);
            after(
                    RETRANSMISSION,
                    () -> {
                        if (state == waiting) {
                            event("has no answer to its " + segment.type() + ", and repeats it");
                            repeatWhile(waiting, segment);
                        }
                    });
        }

        @Override
        List<String> facts() {
            return List.of("connection: " + state.text + (state == State.CLOSED ? "" : ", x=" + x));
        }
    }

    private static final class Server extends ModelNode<Segment> {
        private final boolean isRuleOff;
        private State state = State.CLOSED;
        private int x;

        /// Grows with each connection, so no old segment has the current value.
        private int y;

        private int connections;
        private int received;

        Server(ModelNetwork<Segment> network, int y, boolean isRuleOff) {
            super(SERVER, network);
            this.y = y;
            this.isRuleOff = isRuleOff;
        }

        @Override
        void receive(String from, Segment segment) {
            if (segment.type() == Type.SYN) {
                answerSyn(from, segment);
            } else if (state == State.CLOSED || segment.x() != x) {
                event("ignores the " + segment.type() + ": it has no such connection");
            } else if (!isRuleOff && segment.y() != y) {
                event(
                        "refuses the %s: it has y=%d, not %d"
                                .formatted(segment.type(), segment.y(), y));
            } else if (segment.type() == Type.RST) {
                state = State.CLOSED;
                event("drops the connection");
            } else {
                if (state == State.OPENING) {
                    open();
                    event("has its y back, and opens the connection");
                }
                if (segment.type() == Type.PAY) {
                    received += AMOUNT;
                    state = State.CLOSED;
                    event("takes the payment, and closes");
                    send(from, new Segment(Type.DONE, x, y));
                }
            }
        }

        private void answerSyn(String from, Segment syn) {
            if (state == State.CLOSED) {
                state = State.OPENING;
                x = syn.x();
                y++;
                if (isRuleOff) {
                    open();
                    breaksRule("opens the connection on the SYN alone");
                }
            }
            if (syn.x() == x) {
                send(from, new Segment(Type.SYN_ACK, x, y));
            }
        }

        private void open() {
            state = State.OPEN;
            connections++;
        }

        @Override
        List<String> facts() {
            String numbers = state == State.CLOSED ? "" : ", x=%d y=%d".formatted(x, y);
            return List.of("connection: " + state.text + numbers, "money received: " + received);
        }
    }
}
