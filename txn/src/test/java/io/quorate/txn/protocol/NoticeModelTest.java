package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the model in `commit-notice.pml` with Spin, over all its states.
@LongTier
class NoticeModelTest {
    private static final String MODEL = "commit-notice.pml";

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
                "NOTICE_WITHOUT_ALL_ANSWERS",
                "WHOLE_COMMIT_ROLLED_BACK",
                "WRITE_WITHOUT_DECISION",
                "WRITE_OVERTAKES_CARRIER",
                "DECISION_FORGOTTEN_WHEN_PROPOSED",
                "PREDECESSOR_TAKEN_FOR_THIEF",
                "RESOLUTION_NOT_LOGGED"
            })
    void aPlantedFaultIsFound(String fault, @TempDir Path directory)
            throws IOException, InterruptedException {
        assertThat(Spin.verify(MODEL, directory, fault))
                .contains("assertion violated", "errors: 1");
    }
}
