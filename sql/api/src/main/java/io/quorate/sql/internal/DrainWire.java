package io.quorate.sql.internal;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;

/// How ALTER NODE tells a node to drain or to resume (docs/internals/rpc.md).
public final class DrainWire {

    /// A drain admits connections with this `application_name` and does not wait for them, so that the command line can watch
    /// or cancel it on the node itself.
    public static final String ADMIN_APPLICATION = "quorate admin";

    /// The default of both timeouts.
    public static final int TIMEOUT_SECONDS = 30;

    /// Answers false if the node is starting or stopping.
    public static final Service<Request, Boolean> SERVICE =
            new Service<>(
                    "drain",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Boolean.class));

    private DrainWire() {}

    /// The periods follow each other.
    ///
    /// @param drains false to resume
    /// @param delaySeconds in which only the readiness check fails
    /// @param connectionSeconds in which clients may move their connections
    /// @param transactionSeconds in which the remaining transactions may finish
    public record Request(
            boolean drains, int delaySeconds, int connectionSeconds, int transactionSeconds) {
        public static final Request RESUME = new Request(false, 0, 0, 0);
    }
}
