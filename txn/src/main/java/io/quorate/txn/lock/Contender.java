package io.quorate.txn.lock;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.OwnCodec;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.ArrayList;
import java.util.List;

/// A waiter as the deadlock detector knows it.
///
/// @param yields whether it counts as younger than every transaction, and so gives up first
@OwnCodec
record Contender(Waiter waiter, boolean yields) {

    /// Released detectors take a waiter's first timestamp as its age, so `yields` is sent as the largest one.
    static final Codec<Contender> CODEC =
            Codecs.mapped(Codecs.of(Waiter.class), Contender::pack, Contender::unpack);

    /// For the members of a cycle, which a released detector returns as they were sent.
    static final Codec<Waiter> MEMBER = Codecs.mapped(CODEC, Contender::of, Contender::waiter);

    static Contender of(Waiter waiter) {
        return new Contender(waiter, false);
    }

    private Waiter pack() {
        List<Timestamp> starts = new ArrayList<>(waiter.transactions());
        if (yields) {
            starts.addFirst(Timestamp.MAX);
        }
        return new Waiter(waiter.session(), starts);
    }

    private static Contender unpack(Waiter sent) {
        List<Timestamp> starts = new ArrayList<>(sent.transactions());
        boolean yields = starts.remove(Timestamp.MAX);
        return new Contender(new Waiter(sent.session(), starts), yields);
    }
}
