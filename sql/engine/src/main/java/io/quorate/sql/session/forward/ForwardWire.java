package io.quorate.sql.session.forward;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.session.forward.ForwardReply.Notices;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardRequest.Call;

/// The services of forwarding. Their names end in the release's newest cluster version, so no other
/// release serves them, and each release may change their messages.
public final class ForwardWire {
    /// How long a gateway goes without a word from its delegate before it gives the request up.
    public static final long SILENCE_NANOS = 2_000_000_000L;

    /// The most bytes of writes and locks in the leaf of a routine run, with those of its root.
    public static final int COMPLETE_LEAF_BYTES_MAX = 16 << 20;

    // Most statements have no routine, which then takes one byte.
    private static final Codec<NestedTables> NESTED =
            Codecs.tagged(NestedTables.class)
                    .with(
                            1,
                            NestedTables.class,
                            NestedTables::ranStatements,
                            Codecs.of(NestedTables.class))
                    .with(0, NestedTables.class, Codecs.of((_, _) -> {}, _ -> NestedTables.NONE));

    private static final Codec<Call> CALL = Codecs.record(Call.class).with("nested", NESTED);
    private static final Codec<Ran> RAN = Codecs.record(Ran.class).with("nested", NESTED);

    /// A receipt holds a reply in this form too.
    public static final Codec<ForwardReply> REPLY =
            Codecs.tagged(ForwardReply.class).with(0, Ran.class, RAN);

    public static final Service<ForwardRequest, ForwardReply> RUN =
            new Service<>(
                    "forward-" + VersionRange.SUPPORTED.newest(),
                    Codecs.record(ForwardRequest.class).with("calls", Codecs.list(CALL)),
                    REPLY);

    public static final Service<Poll, Progress> POLL =
            new Service<>(
                    "forward-poll-" + VersionRange.SUPPORTED.newest(),
                    Codecs.of(Poll.class),
                    Codecs.of(Progress.class));

    private ForwardWire() {}

    /// @param noticesReceived how many the delegate can forget
    public record Poll(ForwardRequest.Id id, long noticesReceived, boolean cancels) {}

    public record Progress(boolean isRunning, Notices notices) {
        /// The request has not arrived, or has ended.
        public static final Progress NONE = new Progress(false, Notices.NONE);
    }
}
