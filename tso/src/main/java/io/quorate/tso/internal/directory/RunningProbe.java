package io.quorate.tso.internal.directory;

import io.quorate.common.env.Network.Service;
import io.quorate.raftstore.internal.DirectoryOrigin;
import io.quorate.tso.rpc.TsoRequest;
import io.quorate.tso.rpc.TsoService;

/// A call without effect that a process answers only after it has opened its node's replicas.
public record RunningProbe<Q, R>(Service<Q, R> service, Q request) {
    /// Returns the probe that a guest sends to a node of a directory's cluster. It calls the oracle's
    /// service, which a running node of any release has and a waiting one lacks.
    public static RunningProbe<?, ?> of(DirectoryOrigin origin) {
        return new RunningProbe<>(origin.inCluster(TsoService.service()), new TsoRequest.ReadMap());
    }
}
