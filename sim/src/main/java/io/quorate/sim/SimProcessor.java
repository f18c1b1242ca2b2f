package io.quorate.sim;

import io.quorate.common.env.Env;
import io.quorate.common.env.usage.ResourceUse;

/// The processor of one or more machines. Code takes no time in a simulation, so a test charges what it wants to count.
public final class SimProcessor {
    /// Steps are charged together once they add up to this, since each wait slows the simulation.
    private static final long OWED_NANOS_MAX = 1_000_000;

    private final SimWorld world;
    private final long id;

    /// When the work that was charged so far will be done.
    private long freeAtNanos;

    private long chargedNanos;
    private double background;
    private long backgroundNanos;
    private long backgroundSinceNanos;
    private long stepNanos;

    /// The time of the steps that are not charged yet.
    private long owedNanos;

    SimProcessor(SimWorld world, long id) {
        this.world = world;
        this.id = id;
    }

    /// Has the calling thread wait for its turn, and then compute for so long.
    public void compute(Env env, long nanos) {
        charge(nanos);
        env.tasks().sleepNanos(freeAtNanos - world.nowNanos());
    }

    /// Adds work that the caller does not wait for. It delays those who [#compute] later.
    public void charge(long nanos) {
        freeAtNanos = Math.max(freeAtNanos, world.nowNanos()) + nanos;
        chargedNanos += nanos;
    }

    /// From now on this share of the processor, from 0 to 1, reads as used. It delays nobody.
    public void occupy(double share) {
        backgroundNanos = backgroundSoFar();
        backgroundSinceNanos = world.nowNanos();
        background = share;
    }

    /// From now on each [step of a loop][io.quorate.common.env.Tasks#noteStep] takes this long.
    public void chargeSteps(long nanos) {
        stepNanos = nanos;
    }

    void step(Env env) {
        owedNanos += stepNanos;
        if (owedNanos >= OWED_NANOS_MAX) {
            long nanos = owedNanos;
            owedNanos = 0;
            compute(env, nanos);
        }
    }

    ResourceUse use() {
        long doneNanos = chargedNanos - Math.max(0, freeAtNanos - world.nowNanos());
        return new ResourceUse(id, 1, doneNanos + backgroundSoFar(), 0, 0);
    }

    private long backgroundSoFar() {
        return backgroundNanos
                + (long) (background * (double) (world.nowNanos() - backgroundSinceNanos));
    }
}
