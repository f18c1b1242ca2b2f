package io.quorate.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AvailableExtensionTest {
    @Test
    void aFunctionIsFoundInATextThatCallsIt() {
        assertThat(List.of("uuid_generate_v4()", "1+public._ltq_regex(a)", "(\"index\"(a, b))"))
                .allMatch(AvailableExtension::mayBeCalledIn);
    }

    @Test
    void aPartOfAnotherNameIsNoCall() {
        assertThat(AvailableExtension.mayBeCalledIn("(deleted_at > last_digest)")).isFalse();
    }
}
