package io.quorate.tests.sqllogic.cluster;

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

/// Makes a node index and rewrite even the smallest tables by tasks, and give even short values keys
/// of their own.
record DistributingEnv(Env outer) implements Env {
    @Override
    public boolean allows(Shortcut shortcut) {
        return shortcut != Shortcut.LOCAL_BUILD && shortcut != Shortcut.INLINE_VALUES;
    }

    @Override
    public NodeId node() {
        return outer.node();
    }

    @Override
    public Clock clock() {
        return outer.clock();
    }

    @Override
    public RandomSource random() {
        return outer.random();
    }

    @Override
    public Disk disk() {
        return outer.disk();
    }

    @Override
    public Network network() {
        return outer.network();
    }

    @Override
    public Tasks tasks() {
        return outer.tasks();
    }

    @Override
    public Metrics metrics() {
        return outer.metrics();
    }

    @Override
    public int clusterVersion() {
        return outer.clusterVersion();
    }

    @Override
    public ResourceUse resourceUse() {
        return outer.resourceUse();
    }

    @Override
    public void halt(String reason, Throwable cause) {
        outer.halt(reason, cause);
    }
}
