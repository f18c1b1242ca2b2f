package io.quorate.server.backup;

import static io.quorate.common.error.ErrorCode.CANNOT_CONNECT_NOW;
import static io.quorate.common.error.ErrorCode.CONNECTION_FAILURE;
import static io.quorate.common.error.ErrorCode.INVALID_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ClusterLinkTest {
    @Test
    void wrongAddressesAreTriedOnce() {
        assertGivesUpAfter(CONNECTION_FAILURE, CONNECTION_FAILURE, CONNECTION_FAILURE);
    }

    @Test
    void aWrongPasswordIsNotRetried() {
        assertGivesUpAfter(INVALID_PASSWORD);
    }

    @ParameterizedTest
    @EnumSource(names = {"CANNOT_CONNECT_NOW", "TOO_MANY_CONNECTIONS", "ADMIN_SHUTDOWN"})
    void aJobWaitsForAClusterThatHasAnswered(ErrorCode answer) {
        assertGivesUpAfter(answer, CONNECTION_FAILURE, CONNECTION_FAILURE, INVALID_PASSWORD);
        assertGivesUpAfter(
                CONNECTION_FAILURE,
                CONNECTION_FAILURE,
                answer,
                CANNOT_CONNECT_NOW,
                INVALID_PASSWORD);
    }

    /// Refuses each attempt to connect to one of three nodes with the next code. The link must report the last one.
    private static void assertGivesUpAfter(ErrorCode... refusals) {
        Deque<ErrorCode> remaining = new ArrayDeque<>(List.of(refusals));
        Gateways gateways =
                new Gateways() {
                    @Override
                    public int count() {
                        return 3;
                    }

                    @Override
                    public Connection connect(int index) {
                        throw new QuorateException(remaining.removeFirst(), "refused");
                    }
                };
        assertThatThrownBy(
                        () -> {
                            try (ClusterLink link =
                                    ClusterLink.open(JobContext.standard(gateways, 1, _ -> {}))) {
                                link.service().controlJob(ByteSlice.EMPTY);
                            }
                        })
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(refusals[refusals.length - 1]));
        assertThat(remaining).isEmpty();
    }
}
