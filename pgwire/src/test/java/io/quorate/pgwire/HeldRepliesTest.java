package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.HeldOutput;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.internal.login.LoginPath;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The protocol's side of [HeldOutput]. A stand-in around the session holds the output of each
/// statement that contains "held", and then lets settling succeed or fail.
final class HeldRepliesTest {
    private volatile boolean isLost;

    /// What the pipeline said when the held statement began.
    private volatile boolean reachesCommit;

    // For the session's thread.
    private @Nullable HeldOutput output;
    private Pipeline pipeline = Pipeline.NONE;
    private boolean isHolding;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    false | Query SELECT 1; SELECT 'held'; SELECT 3             | Row [1], SELECT 1, Row [held], SELECT 1, Row [3], SELECT 1
                    true  | Query SELECT 1; SELECT 'held'; SELECT 3             | Row [1], SELECT 1, ERROR 40001
                    false | Query SELECT 'held'; SELECT 1 / 0                   | Row [held], SELECT 1, ERROR 22012
                    true  | Query SELECT 'held'; SELECT 1 / 0                   | ERROR 40001
                    true  | Query SELECT 'held' FROM generate_series(1, 9999)   | ERROR 40001
                    true  | Run SELECT 1 + Run SELECT 'held' + Run SELECT 3 + Sync | Row [1], SELECT 1, ERROR 40001
                    false | Run SELECT 'held' + Flush + Run SELECT 3 + Sync     | Row [held], SELECT 1, Row [3], SELECT 1
                    true  | Run SELECT 'held' + Flush + Run SELECT 3 + Sync     | ERROR 40001
                    """)
    void heldRepliesAreSentOnlyIfTheySettle(boolean loses, String messages, String replies)
            throws IOException {
        isLost = loses;
        assertThat(
                        exchange(messages).stream()
                                .filter(reply -> !reply.matches("Columns.*|Parsed|Bound|Ready.*")))
                .containsExactly(replies.split(", ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    true  | Query SELECT 'held'; SELECT 2
                    true  | Query BEGIN; SELECT 'held'; SELECT 2; commit
                    false | Query BEGIN; SELECT 'held'; SELECT 2
                    false | Query SELECT 'held'; BEGIN
                    true  | Run SELECT 'held' + Run SELECT 2 + Sync
                    true  | Parse c COMMIT + Run BEGIN + Run SELECT 'held' + Bind - c + Execute - + Sync
                    false | Run BEGIN + Run SELECT 'held' + Flush + Run COMMIT + Sync
                    false | Run BEGIN + Run SELECT 'held' + Sync + Run COMMIT + Sync
                    """)
    void aCommitIsReachedIfNoAnswerIsDueBeforeIt(boolean isReached, String messages)
            throws IOException {
        reachesCommit = !isReached;
        exchange(messages);
        assertThat(reachesCommit).isEqualTo(isReached);
    }

    /// Sends messages in one write, and returns the replies up to the first ReadyForQuery.
    private List<String> exchange(String messages) throws IOException {
        try (PgServer server = TestServer.start(engine -> around(Engine.class, engine));
                WireClient client = TestServer.connect(server.port(), TestServer.LOGIN)) {
            client.send(
                    Messages.concat(
                            Arrays.stream(messages.split(" \\+ ", -1))
                                    .map(Messages::encode)
                                    .toArray()));
            return client.readUntil("Ready");
        }
    }

    private <T> T around(Class<T> type, Object inner) {
        return proxy(
                type,
                inner,
                (call, proceed) -> {
                    switch (call.name()) {
                        case "holdOutputIn" -> output = (HeldOutput) call.first();
                        case "setPipeline" ->
                                pipeline = (Pipeline) Objects.requireNonNull(call.first());
                        case "settle", "sync" -> settle();
                        case "fail" -> {
                            return fail(proceed.get());
                        }
                        default -> {}
                    }
                    return switch (proceed.get()) {
                        case Session session -> around(Session.class, session);
                        case Portal portal when call.isOfHeldStatement() -> holding(portal);
                        case null -> null;
                        case Object other -> other;
                    };
                });
    }

    private Portal holding(Portal portal) {
        return proxy(
                Portal.class,
                portal,
                (call, proceed) -> {
                    if (call.name().equals("execute")) {
                        reachesCommit = pipeline.reachesCommit();
                        isHolding = true;
                        Objects.requireNonNull(output).hold();
                    }
                    return proceed.get();
                });
    }

    private void settle() {
        if (isHolding && isLost) {
            throw lost();
        }
        isHolding = false;
        Objects.requireNonNull(output).release();
    }

    private @Nullable Object fail(@Nullable Object error) {
        if (isHolding && isLost) {
            isHolding = false;
            return lost();
        }
        settle();
        return error;
    }

    private static QuorateException lost() {
        return new QuorateException(ErrorCode.SERIALIZATION_FAILURE, "a commit was lost");
    }

    interface Engine extends SqlEngine, LoginPath.Source {}

    private record Call(String name, List<@Nullable Object> arguments) {
        @Nullable Object first() {
            return arguments.getFirst();
        }

        boolean isOfHeldStatement() {
            return arguments.stream()
                    .anyMatch(each ->
                            each instanceof Prepared prepared && prepared.text().contains("held"));
        }
    }

    private static <T> T proxy(
            Class<T> type,
            Object inner,
            BiFunction<Call, Supplier<@Nullable Object>, @Nullable Object> handler) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) ->
                                handler.apply(
                                        new Call(
                                                method.getName(),
                                                arguments == null
                                                        ? List.of()
                                                        : Arrays.asList(arguments)),
                                        () -> {
                                            try {
                                                return method.invoke(inner, arguments);
                                            } catch (InvocationTargetException thrown) {
                                                throw (RuntimeException)
                                                        Objects.requireNonNull(thrown.getCause());
                                            } catch (IllegalAccessException refused) {
                                                throw new LinkageError(method.getName(), refused);
                                            }
                                        })));
    }
}
