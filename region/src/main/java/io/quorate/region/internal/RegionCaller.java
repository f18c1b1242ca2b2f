package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import java.util.function.Function;

/// Sends [RegionCall]s, as [RegionClient#send] sends the released requests.
public interface RegionCaller {
    SendResult call(ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> call);

    /// Whether a call for this key is expected to run on the caller's thread. Only a hint.
    default boolean isLedHere(ByteSlice key) {
        return false;
    }

    /// The client itself, or an adapter for one that implements only the released interface.
    static RegionCaller of(RegionClient client) {
        return client instanceof RegionCaller caller
                ? caller
                : (key, timeoutNanos, call) ->
                        client.send(key, timeoutNanos, call.andThen(RegionCallCodec::toReleased));
    }
}
