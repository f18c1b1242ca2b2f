package io.quorate.tests.sim;

import io.quorate.sql.api.HeldOutput;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.List;

/// Delivers a session's output to a simulated client, and holds it back as the wire protocol does.
public final class Outbox implements HeldOutput {
    private final List<Runnable> held = new ArrayList<>();
    private boolean isHolding;

    /// Makes the session hold its output here.
    public static Outbox of(Session session) {
        Outbox outbox = new Outbox();
        session.holdOutputIn(outbox);
        return outbox;
    }

    /// Runs a delivery now, or when the held output is released.
    public void send(Runnable delivery) {
        if (isHolding) {
            held.add(delivery);
        } else {
            delivery.run();
        }
    }

    @Override
    public void hold() {
        isHolding = true;
    }

    @Override
    public void release() {
        List<Runnable> due = List.copyOf(held);
        discard();
        due.forEach(Runnable::run);
    }

    @Override
    public void discard() {
        held.clear();
        isHolding = false;
    }
}
