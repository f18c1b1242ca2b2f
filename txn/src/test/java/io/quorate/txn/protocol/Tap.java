package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionRequest;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/// Stands between a coordinator and the regions. It runs on the sender's thread and may wait.
interface Tap {
    Tap NONE = (request, onward) -> onward.apply(request);

    /// @param request with a header that means nothing
    /// @param onward sends a request to the region of the original one, from any thread of the coordinator
    SendResult send(RegionRequest request, Function<RegionRequest, SendResult> onward);

    /// This one first, then the other.
    default Tap then(Tap next) {
        return (request, onward) -> send(request, passed -> next.send(passed, onward));
    }

    /// Runs an action before the first request that passes a test.
    static Tap before(Predicate<RegionRequest> test, Runnable action) {
        AtomicBoolean isDone = new AtomicBoolean();
        return (request, onward) -> {
            if (test.test(request) && isDone.compareAndSet(false, true)) {
                action.run();
            }
            return onward.apply(request);
        };
    }

    /// Replaces one field of all requests of a kind.
    static <R extends RegionRequest> Tap setting(
            Class<R> kind, String field, Function<R, Object> value) {
        return (request, onward) ->
                onward.apply(
                        kind.isInstance(request)
                                ? with(request, field, value.apply(kind.cast(request)))
                                : request);
    }

    /// A copy of a record with one field replaced.
    @SuppressWarnings("unchecked") // The copy is of the original's class.
    static <T> T with(T original, String field, Object value) {
        RecordComponent[] fields = original.getClass().getRecordComponents();
        assertThat(fields).extracting(RecordComponent::getName).contains(field);
        try {
            Object[] values = new Object[fields.length];
            for (int i = 0; i < fields.length; i++) {
                values[i] =
                        fields[i].getName().equals(field)
                                ? value
                                : fields[i].getAccessor().invoke(original);
            }
            return (T)
                    original.getClass()
                            .getConstructor(
                                    Arrays.stream(fields)
                                            .map(RecordComponent::getType)
                                            .toArray(Class<?>[]::new))
                            .newInstance(values);
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("cannot copy " + original, failure);
        }
    }
}
