package io.quorate.common.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComponentsTest {
    private final Components components = new Components();
    private final List<String> stopped = new ArrayList<>();
    private final RuntimeException first = new IllegalStateException("first");
    private final RuntimeException second = new IllegalStateException("second");

    @Test
    void componentsStopOnceInTheReverseOrderOfTheirPlaces() {
        Components storage = components.reserve();
        components.add("raft", stopped::add);
        storage.add("engine", stopped::add);
        components.add("regions", stopped::add);
        components.stop();
        components.stop();
        assertThat(stopped).containsExactly("regions", "raft", "engine");
    }

    @Test
    void aFailedStopLeavesNothingRunning() {
        components.add("engine", stopped::add);
        components.onStop(throwing(first));
        components.onStop(throwing(second));
        components.onStop(throwing(first));
        assertThatThrownBy(components::stop).isSameAs(first);
        assertThat(first.getSuppressed()).containsExactly(second);
        assertThat(stopped).containsExactly("engine");
    }

    @Test
    void aComponentThatStartedHalfWayIsStoppedToo() {
        components.add("engine", stopped::add);
        components.onStop(throwing(second));
        assertThatThrownBy(() -> components.start(throwing(first), () -> stopped.add("regions")))
                .isSameAs(first);
        components.abort(first);
        assertThat(first.getSuppressed()).containsExactly(second);
        assertThat(stopped).containsExactly("regions", "engine");
    }

    @Test
    void aComponentThatStartsAfterTheStopIsStoppedAtOnce() {
        components.stop();
        components.add("late", stopped::add);
        assertThat(stopped).containsExactly("late");
    }

    private static Runnable throwing(RuntimeException failure) {
        return () -> {
            throw failure;
        };
    }
}
