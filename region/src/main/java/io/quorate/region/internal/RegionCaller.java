package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Sends [RegionCall]s, as [RegionClient#send] sends the released requests.
public interface RegionCaller {
    SendResult call(ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> call);

    /// Runs tasks on several regions at once, and returns their results in the same order. A router sends the first calls
    /// to the regions of each node as one. A task that has to wait or to try again does not delay the others' further calls.
    ///
    /// @param width how many calls are under way at most
    /// @param timeoutNanos of each first call
    default <T> List<T> callAll(
            Env env,
            String name,
            int width,
            long timeoutNanos,
            List<? extends RegionTask<T>> tasks) {
        List<Supplier<T>> work = new ArrayList<>(tasks.size());
        for (RegionTask<T> task : tasks) {
            Supplier<SendResult> first =
                    () ->
                            task.isGivenUp()
                                    ? new SendResult.Unavailable("it was given up")
                                    : call(task.key(), timeoutNanos, task::call);
            work.add(() -> task.run(first));
        }
        return Parallel.all(env, name, width, work);
    }

    /// Tells the leaders of an async commit's keys that it has succeeded, and waits for nothing.
    ///
    /// @param keys in ascending order
    /// @return false if it has sent nothing, and the caller has to commit the keys by requests
    default boolean sendCommitNotices(Timestamp start, Timestamp commit, List<ByteSlice> keys) {
        return false;
    }

    /// Whether a call for this key is expected to run on the caller's thread. Only a hint.
    default boolean isLedHere(ByteSlice key) {
        return false;
    }

    /// Whether this node's regions wait long for their disk, so that calls to them are worth their own threads.
    default boolean readsSlowly() {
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
