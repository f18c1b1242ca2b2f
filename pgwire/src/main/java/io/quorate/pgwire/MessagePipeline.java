package io.quorate.pgwire;

import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.Session.ScriptStatement;
import io.quorate.sql.api.Session.TransactionStatus;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the statements that follow the running one in the messages that have not been taken yet. It stops at the first
/// message that could end the transaction or run anything else.
final class MessagePipeline implements Pipeline {
    /// How far it looks.
    private static final int MESSAGES_MAX = 2_048;

    private final Session session;
    private final ConnectionIo io;
    private final Function<String, @Nullable Prepared> prepared;

    /// What is left of the running simple query; null in the extended protocol.
    private @Nullable List<ScriptStatement> script;

    /// @param prepared finds a statement by its name, also the unnamed one
    MessagePipeline(
            Session session, ConnectionIo io, Function<String, @Nullable Prepared> prepared) {
        this.session = session;
        this.io = io;
        this.prepared = prepared;
    }

    /// @param rest null for an Execute
    void setScript(@Nullable List<ScriptStatement> rest) {
        script = rest;
    }

    @Override
    public Iterator<Upcoming> following(long waitNanos) {
        return new Scan(waitNanos, true);
    }

    @Override
    public boolean reachesCommit() {
        Scan unanswered = new Scan(0, false);
        return Pipeline.reachesCommit(
                unanswered,
                () -> unanswered.isAtSync && session.transactionStatus() == TransactionStatus.IDLE);
    }

    private final class Scan implements Iterator<Upcoming> {
        /// The Parse messages passed so far, by the names of their statements.
        private final Map<String, FrontendMessage.Parse> parses = new HashMap<>();

        /// Whether it goes on past a point at which the client gets answers.
        private final boolean passesAnswers;

        private long waitNanos;
        private int statements;
        private int messages;
        private @Nullable Upcoming found;
        private boolean isOver;

        /// Whether it has ended at a Sync, or at the end of a simple query.
        private boolean isAtSync;

        Scan(long waitNanos, boolean passesAnswers) {
            this.passesAnswers = passesAnswers;
            this.waitNanos = waitNanos;
        }

        @Override
        public boolean hasNext() {
            if (found == null && !isOver) {
                found = script == null ? nextExecute() : nextSimple(script);
                isOver = found == null;
            }
            return found != null;
        }

        @Override
        public Upcoming next() {
            Upcoming next = hasNext() ? found : null;
            if (next == null) {
                throw new NoSuchElementException();
            }
            found = null;
            return next;
        }

        private @Nullable Upcoming nextSimple(List<ScriptStatement> rest) {
            if (statements < rest.size()) {
                return Upcoming.of(rest.get(statements++).text());
            }
            isAtSync = true;
            // Outside a block each query commits.
            return passesAnswers
                            && session.transactionStatus() == TransactionStatus.IN_TRANSACTION
                            && io.peek(messages++, 0) instanceof FrontendMessage.Query query
                    ? Upcoming.of(query.sql())
                    : null;
        }

        private @Nullable Upcoming nextExecute() {
            FrontendMessage.Bind pending = null;
            while (messages < MESSAGES_MAX) {
                FrontendMessage.Bind bind = pending;
                switch (io.peek(messages++, waitNanos)) {
                    case FrontendMessage.Parse parse when bind == null ->
                            parses.put(parse.statement(), parse);
                    case FrontendMessage.Bind next when bind == null && next.portal().isEmpty() ->
                            pending = next;
                    case FrontendMessage.Execute execute
                            when bind != null && execute.portal().isEmpty() -> {
                        return upcoming(bind, Math.max(0, execute.rowsMax()));
                    }
                    case FrontendMessage.DescribePortal _, FrontendMessage.DescribeStatement _ -> {}
                    // The client may be waiting for answers now.
                    case FrontendMessage.Flush _ when passesAnswers -> waitNanos = 0;
                    case FrontendMessage.Sync _ -> {
                        isAtSync = true;
                        return null;
                    }
                    case null, default -> {
                        return null;
                    }
                }
            }
            return null;
        }

        private @Nullable Upcoming upcoming(FrontendMessage.Bind bind, int rowsMax) {
            int[] formats = bind.parameterFormats();
            if (formats.length > 1 && formats.length != bind.values().size()) {
                return null;
            }
            FrontendMessage.Parse parse = parses.get(bind.statement());
            if (parse != null) {
                return new Upcoming(
                        null,
                        parse.sql(),
                        parse.parameterTypes(),
                        bind.values(),
                        bind.binary(),
                        rowsMax);
            }
            Prepared known = prepared.apply(bind.statement());
            return known == null
                    ? null
                    : new Upcoming(
                            known,
                            "",
                            known.parameterTypes(),
                            bind.values(),
                            bind.binary(),
                            rowsMax);
        }
    }
}
