package io.quorate.server.net;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.Network.Service;

/// Something to ask other nodes for.
final class Echo {
    static final Codec<Long> LONGS =
            new Codec<>() {
                @Override
                public void write(Long value, ByteWriter out) {
                    out.putLong(value);
                }

                @Override
                public Long read(ByteReader in) {
                    return in.getLong();
                }
            };
    static final Service<Long, Long> SERVICE = new Service<>("echo", LONGS, LONGS);

    private Echo() {}
}
