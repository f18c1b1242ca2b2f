package io.quorate.region.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.region.route.RegionServices;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionCallCodecTest {
    private static final RegionHeader HEADER =
            new RegionHeader(new RegionId(2), new RegionEpoch(1, 1));
    private static final ByteSlice KEY = ByteSlice.utf8("k");
    private static final Timestamp PLAIN = new Timestamp(10);
    private static final Timestamp FLAGGED = new Timestamp(0x4000_0000_0000_000aL);

    @Test
    void namedFieldsTravelAsTheReleasedBit() {
        assertEncoded(RegionCall.newest(get(PLAIN)), get(FLAGGED));
        assertEncoded(
                RegionCall.prewrite(prewrite(PLAIN), true, null, List.of()), prewrite(FLAGGED));
    }

    @Test
    void otherRequestsTravelUnchanged() {
        for (RegionRequest request : List.of(get(PLAIN), get(Timestamp.MAX), prewrite(PLAIN))) {
            assertEncoded(RegionCall.of(request), request);
        }
    }

    private static void assertEncoded(RegionCall call, RegionRequest released) {
        ByteSlice bytes = Codecs.encode(RegionCodecs.REQUEST, released);
        assertThat(Codecs.encode(RegionServices.REGION.requests(), call)).isEqualTo(bytes);
        assertThat(Codecs.decode(RegionServices.REGION.requests(), bytes)).isEqualTo(call);
    }

    private static RegionRequest.Get get(Timestamp read) {
        return new RegionRequest.Get(HEADER, List.of(KEY), 100, read, List.of(), List.of());
    }

    private static RegionRequest.Prewrite prewrite(Timestamp forUpdate) {
        return new RegionRequest.Prewrite(
                HEADER,
                List.of(),
                KEY,
                PLAIN,
                forUpdate,
                1,
                true,
                Timestamp.MAX,
                CommitProtocol.TWO_PHASE,
                List.of(),
                0);
    }
}
