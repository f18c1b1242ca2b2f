package io.quorate.labs;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A SQL session on a simulated node.
final class LabClient {
    private final String name;
    private final SimWorld world;
    private final Timeline timeline;
    private final Env env;
    private final Session session;

    /// @param error null after success
    record Answer(List<List<String>> rows, String tag, @Nullable QuorateException error) {
        /// The rows, the command tag if there are none, or `ERROR` and the SQLSTATE.
        String text() {
            if (error != null) {
                return "ERROR " + error.sqlState();
            }
            return rows.isEmpty()
                    ? tag
                    : rows.stream()
                            .map(row -> String.join("|", row))
                            .collect(Collectors.joining(", "));
        }

        boolean is(String text) {
            return text().equals(text);
        }
    }

    LabClient(String name, SimWorld world, Timeline timeline, Env env, Session session) {
        this.name = name;
        this.world = world;
        this.timeline = timeline;
        this.env = env;
        this.session = session;
    }

    /// Runs statements that must succeed, and prints nothing.
    void setUp(String... statements) {
        for (String sql : statements) {
            rows(sql);
        }
    }

    /// The rows of a statement that must succeed. Prints nothing.
    List<List<String>> rows(String sql) {
        Answer answer = world.call(env, () -> execute(sql));
        if (answer.error() != null) {
            throw new IllegalStateException("the lab cannot run " + sql, answer.error());
        }
        return answer.rows();
    }

    /// Runs a statement and records it with its answer.
    Answer run(String sql) {
        return finish(start(sql));
    }

    /// As [#run], and records how long it took.
    Answer timed(String sql) {
        return finish(start(sql, true));
    }

    /// Begins a statement. It is recorded now, and its answer when that comes.
    Promise<Answer> start(String sql) {
        return start(sql, false);
    }

    private Promise<Answer> start(String sql, boolean isTimed) {
        timeline.statement(name, env.node(), sql);
        long startNanos = world.nowNanos();
        return inBackground(() -> {
            Answer answer = execute(sql);
            String time =
                    String.format(Locale.ROOT, " (%.1f ms)", (world.nowNanos() - startNanos) / 1e6);
            timeline.result(env.node(), name, describe(answer) + (isTimed ? time : ""));
            return answer;
        });
    }

    Answer finish(Promise<Answer> started) {
        LabCluster.await(world, name + " has its answer", started::isDone);
        return Check.present(started.peek(), "it is done");
    }

    /// Starts work that may call [#execute].
    <T> Promise<T> inBackground(Supplier<T> work) {
        Promise<T> result = new Promise<>();
        env.tasks().start(name, () -> result.complete(work.get()));
        return result;
    }

    /// On a simulated thread of the gateway.
    Answer execute(String sql) {
        return session.attend(() -> {
            List<List<String>> rows = new ArrayList<>();
            try (Portal portal =
                    session.bind(session.prepare(sql, new int[0]), List.of(), new boolean[0])) {
                session.expectSync();
                Portal.Outcome outcome =
                        portal.execute(
                                0,
                                row ->
                                        rows.add(
                                                Arrays.stream(row)
                                                        .map(LabClient::textOf)
                                                        .toList()));
                session.sync();
                return new Answer(
                        rows,
                        outcome instanceof Portal.Outcome.Complete(String tag) ? tag : "",
                        null);
            } catch (QuorateException error) {
                session.fail();
                return new Answer(List.of(), "", error);
            }
        });
    }

    /// An array of integers is shown without the name of its type.
    private static String textOf(@Nullable Object value) {
        return String.valueOf(value).replace("int4[", "[");
    }

    private static String describe(Answer answer) {
        QuorateException error = answer.error();
        return error == null ? answer.text() : answer.text() + ": " + error.message();
    }
}
