package io.quorate.labs;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.RandomSource;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.common.metrics.Metrics;
import java.util.function.Supplier;

/// A simulated machine whose traffic a lab can watch and disturb.
record TappedEnv(Env machine, Network network) implements Env {
    TappedEnv(Env machine, Observer observer, Supplier<Tap> tap) {
        this(machine, new TappedNetwork(machine, observer, tap));
    }

    @Override
    public ResourceUse resourceUse() {
        return machine.resourceUse();
    }

    @Override
    public NodeId node() {
        return machine.node();
    }

    @Override
    public Clock clock() {
        return machine.clock();
    }

    @Override
    public RandomSource random() {
        return machine.random();
    }

    @Override
    public Disk disk() {
        return machine.disk();
    }

    @Override
    public Tasks tasks() {
        return machine.tasks();
    }

    @Override
    public boolean allows(Shortcut shortcut) {
        return machine.allows(shortcut);
    }

    @Override
    public int clusterVersion() {
        return machine.clusterVersion();
    }

    @Override
    public Metrics metrics() {
        return machine.metrics();
    }

    @Override
    public void halt(String reason, Throwable cause) {
        machine.halt(reason, cause);
    }
}
