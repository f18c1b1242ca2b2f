package io.quorate.sql.exec.distributed;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.sql.exec.distributed.StageRequest.Assignment;
import io.quorate.sql.exec.spill.FileQuota;

/// The service `stages` and its bytes (docs/internals/rpc.md).
final class StageWire {

    private static final Codec<Assignment> UNLIMITED =
            Codecs.record(Assignment.class).without("fileBytesMax", FileQuota.UNLIMITED);

    private static final Codec<StageRequest> REQUESTS =
            Codecs.tagged(StageRequest.class)
                    .with(
                            1,
                            StageRequest.Run.class,
                            run -> run.assignment().fileBytesMax() == FileQuota.UNLIMITED,
                            Codecs.record(StageRequest.Run.class).with("assignment", UNLIMITED));

    static final Service<StageRequest, StageReply> SERVICE =
            new Service<>(
                    "stages", Codecs.versioned(1, REQUESTS), Codecs.versioned(1, StageReply.class));

    private StageWire() {}
}
