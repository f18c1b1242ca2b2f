package io.quorate.sql.activity;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.activity.SessionActivity.Encryption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What nodes ask each other about sessions, as bytes (docs/internals/rpc.md).
final class SessionWire {
    static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "sessions",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    private SessionWire() {}

    sealed interface Request {
        @Tag(1)
        record ListAll() implements Request {}

        @Tag(2)
        record Cancel(@Fixed int processId) implements Request {}

        @Tag(4)
        record CancelWithKey(@Fixed int processId, @Fixed int key) implements Request {}

        @Tag(3)
        record End(@Fixed int processId) implements Request {}
    }

    /// @param isFound whether there is the session that was meant
    /// @param sessions those of the node, where they were asked for
    /// @param walSenders the process ids of the replication connections among them; null before cluster version 4
    /// @param encryptions one for each session; null before cluster version 4
    /// @param queued the process ids of those that wait for memory; null if none does
    record Reply(
            boolean isFound,
            List<SessionActivity> sessions,
            @Added(1) @Nullable List<Integer> walSenders,
            @Added(2) @Nullable List<Encryption> encryptions,
            @Added(3) @Nullable List<Integer> queued) {
        Reply {
            List<SessionActivity> complete = new ArrayList<>();
            for (SessionActivity each : sessions) {
                int index = complete.size();
                complete.add(
                        each.with(
                                each.isWalSender()
                                        || (walSenders != null
                                                && walSenders.contains(each.processId())),
                                encryptions != null && index < encryptions.size()
                                        ? encryptions.get(index)
                                        : each.encryption(),
                                each.isQueued()
                                        || (queued != null && queued.contains(each.processId()))));
            }
            sessions = List.copyOf(complete);
        }

        Reply(boolean isFound, List<SessionActivity> sessions) {
            this(isFound, sessions, null, null, null);
        }
    }
}
