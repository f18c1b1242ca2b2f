package io.quorate.labs.model;

import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.LinearizabilityChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.RegisterAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// A value on three replicas without a leader, with one writer and one reader. Each sends to all
/// replicas and waits for two. With the reader's write-back this is the algorithm of Attiya, Bar-Noy
/// and Dolev (ABD).
final class QuorumRegister implements AutoCloseable {
    static final List<String> REPLICAS = List.of("r1", "r2", "r3");
    static final String WRITER = "writer";

    /// Both R and W.
    private static final int QUORUM = 2;

    /// How long an operation is given before the next one begins.
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    private final SimWorld world;
    private final ModelNetwork<Message> network;
    private final boolean writesBack;
    private final Client writer;
    private final Client reader;

    /// The writes that have begun, and the reads that have returned.
    private final List<Operation<RegisterAction>> history = new ArrayList<>();

    private int lastVersion;

    private record Copy(int version, long value) {
        @Override
        public String toString() {
            return "x=%d v%d".formatted(value, version);
        }
    }

    /// A reply names the round of its request, so that the client can ignore a late one.
    private sealed interface Message extends ModelMessage {
        @Override
        default String text() {
            return switch (this) {
                case Get _ -> "Get";
                case Has has -> "Has " + has.copy();
                case Put put -> "Put " + put.copy();
                case Stored _ -> "Stored";
            };
        }

        @Override
        default boolean isReply() {
            return this instanceof Has || this instanceof Stored;
        }
    }

    private record Get(int round) implements Message {}

    private record Has(int round, Copy copy) implements Message {}

    private record Put(int round, Copy copy) implements Message {}

    private record Stored(int round) implements Message {}

    QuorumRegister(SimWorld world, Timeline timeline, boolean writesBack) {
        this.world = world;
        this.network = new ModelNetwork<>(world, timeline);
        this.writesBack = writesBack;
        this.writer = new Client(WRITER);
        this.reader = new Client("reader");
        List<ModelNode<Message>> nodes = new ArrayList<>();
        nodes.add(writer);
        REPLICAS.forEach(name -> nodes.add(new Replica(name, network)));
        nodes.add(reader);
        network.start(nodes);
    }

    /// Overwrites the value while the writer cannot reach some replicas.
    void write(long value, List<String> unreachable) {
        operate(writer, unreachable, client -> client.write(value));
    }

    /// Reads the value while the reader cannot reach some replicas.
    void read(List<String> unreachable) {
        operate(reader, unreachable, Client::read);
    }

    void killWriter() {
        network.kill(WRITER);
    }

    /// Returns the values of the reads that have returned, in order.
    List<Long> valuesRead() {
        List<Long> values = new ArrayList<>();
        for (Operation<RegisterAction> operation : history) {
            if (operation.action() instanceof RegisterAction.Read(long seen)) {
                values.add(seen);
            }
        }
        return values;
    }

    boolean isLinearizable() {
        return LinearizabilityChecker.check(RegisterAction.MODEL, history) == null;
    }

    @Override
    public void close() {
        network.close();
    }

    private void operate(Client client, List<String> unreachable, Consumer<Client> operation) {
        network.partition(List.of(client.name()), unreachable);
        if (!unreachable.isEmpty()) {
            network.timeline()
                    .fault(client.name(), "cannot reach " + String.join(" and ", unreachable));
        }
        operation.accept(client);
        world.runFor(TIMEOUT);
        network.heal();
    }

    private static final class Replica extends ModelNode<Message> {
        private Copy copy = new Copy(0, 0);

        Replica(String name, ModelNetwork<Message> network) {
            super(name, network);
        }

        @Override
        void receive(String from, Message message) {
            if (message instanceof Get(int round)) {
                send(from, new Has(round, copy));
            } else if (message instanceof Put(int round, Copy offered)) {
                if (offered.version() > copy.version()) {
                    copy = offered;
                }
                send(from, new Stored(round));
            }
        }

        @Override
        List<String> facts() {
            return List.of("x = " + copy.value(), "version " + copy.version());
        }
    }

    private final class Client extends ModelNode<Message> {
        private final List<Copy> copies = new ArrayList<>();
        private int round;
        private int acknowledgements;
        private long calledNanos;
        private Runnable whenStored = () -> {};
        private String status = "idle";

        Client(String name) {
            super(name, network);
        }

        void write(long value) {
            calledNanos = world.nowNanos();
            RegisterAction action = new RegisterAction.Write(value);
            int position = history.size();
            history.add(new Operation<>(0, action, calledNanos, Operation.NEVER));
            report("writes " + value);
            store(
                    new Copy(++lastVersion, value),
                    () -> {
                        history.set(
                                position,
                                new Operation<>(0, action, calledNanos, world.nowNanos()));
                        report("has written " + value);
                    });
        }

        void read() {
            calledNanos = world.nowNanos();
            report("reads");
            copies.clear();
            round++;
            REPLICAS.forEach(replica -> send(replica, new Get(round)));
        }

        @Override
        void receive(String from, Message message) {
            if (message instanceof Has has && has.round() == round) {
                copies.add(has.copy());
                if (copies.size() == QUORUM) {
                    chooseNewest();
                }
            } else if (message instanceof Stored stored && stored.round() == round) {
                acknowledgements++;
                if (acknowledgements == QUORUM) {
                    whenStored.run();
                }
            }
        }

        private void chooseNewest() {
            Copy newest = Collections.max(copies, Comparator.comparingInt(Copy::version));
            if (Collections.frequency(copies, newest) == QUORUM) {
                finishRead(newest);
            } else if (writesBack) {
                report("writes " + newest + " back, since only one reply has it");
                store(newest, () -> finishRead(newest));
            } else {
                breaksRule("does not write " + newest + " back");
                finishRead(newest);
            }
        }

        private void store(Copy copy, Runnable then) {
            whenStored = then;
            acknowledgements = 0;
            round++;
            REPLICAS.forEach(replica -> send(replica, new Put(round, copy)));
        }

        private void finishRead(Copy copy) {
            RegisterAction action = new RegisterAction.Read(copy.value());
            history.add(new Operation<>(1, action, calledNanos, world.nowNanos()));
            report("has read " + copy.value());
        }

        private void report(String what) {
            status = what;
            event(what);
        }

        @Override
        List<String> facts() {
            return List.of(status);
        }
    }
}
