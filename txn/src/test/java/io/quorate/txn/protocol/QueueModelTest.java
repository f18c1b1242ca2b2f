package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the model in `lock-queue.pml` with Spin, over all its states.
@LongTier
class QueueModelTest {
    private static final String MODEL = "lock-queue.pml";

    @Test
    void noOrderOfEventsBreaksAnAssertion(@TempDir Path directory)
            throws IOException, InterruptedException {
        assertThat(Spin.verify(MODEL, directory, "NONE"))
                .contains("errors: 0")
                .doesNotContain("too small", "not completed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DECISION_BEFORE_PREDECESSOR",
                "FIRST_LOCK_MUST_EXPIRE",
                "GATEWAY_ROLLS_BACK_WHOLE_COMMIT",
                "PREWRITE_CHECKS_ONLY_FLOOR",
                "QUEUED_LOCK_COUNTS_AS_MISSING",
                "QUEUED_LOCK_COUNTS_AS_PREWRITTEN",
                "QUEUE_SURVIVES_LATE_COMMIT",
                "QUEUE_SURVIVES_ROLLBACK",
                "READER_JUDGES_ONLY_FIRST_LOCK",
                "READER_PASSES_QUEUE_WITH_MERE_LOCK",
                "RELEASE_BEFORE_LAST_APPEND"
            })
    void aPlantedFaultIsFound(String fault, @TempDir Path directory)
            throws IOException, InterruptedException {
        assertThat(Spin.verify(MODEL, directory, fault))
                .contains("assertion violated", "errors: 1");
    }
}
