package io.quorate.sql.subscription;

import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.internal.LogText;
import io.quorate.common.memory.MemoryPool;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.ddl.subscription.PublisherCommands;
import io.quorate.sql.ddl.subscription.SubscriptionProgress;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.type.numeric.UnsignedText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job of one subscription: makes an [Attempt] after the other while it is enabled, and reports their errors.
final class SubscriptionWorker {
    private static final Logger log = LoggerFactory.getLogger(SubscriptionWorker.class);

    private final Subscriptions.Context context;
    private final Job job;
    private final RetryPolicy policy = new RetryPolicy();

    SubscriptionWorker(Subscriptions.Context context, Job job) {
        this.context = context;
        this.job = job;
    }

    void run(long database, long oid) {
        while (true) {
            Schema schema = context.schemas().reload().schema(database);
            if (!(schema.object(oid) instanceof Subscription subscription)
                    || !subscription.isEnabled()) {
                return;
            }
            Attempt attempt = new Attempt(context, schema, subscription);
            policy.beginAttempt();
            try {
                attempt.run((session, position) -> {
                    new InitialCopy(attempt, job).run(schema);
                    Priority.FOREGROUND.run(() -> stream(attempt, session, position));
                });
            } catch (RuntimeException | InvariantBroken | StackOverflowError failure) {
                QuorateException error = InternalErrors.ofStatement(failure);
                Cancellation.check();
                log.debug(
                        "subscription restarts oid={} sqlstate={} reason={}",
                        oid,
                        error.sqlState(),
                        new LogText(error.message()));
                job.report("waiting to retry", 0, 0);
                if (attempt.isCurrent() && policy.failed(error)) {
                    report(attempt, error);
                }
                attempt.pause(policy.delayNanos());
            }
        }
    }

    private void stream(Attempt attempt, SubscriberSession session, long stored) {
        job.report("streaming", 0, 0);
        String slot =
                Check.present(attempt.subscription().slot(), "an enabled subscription has a slot");
        try (Publisher publisher = attempt.connect(true)) {
            PublisherCommands source = new PublisherCommands(publisher);
            long confirmed = source.confirmedPosition(slot);
            long end = source.currentPosition();
            long position = stored == 0 ? confirmed : stored;
            // Either would silently leave out transactions.
            if (confirmed > position || position > end) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "replication slot \"%s\" cannot continue at %s"
                                        .formatted(slot, UnsignedText.formatLsn(position)))
                        .withDetail(
                                "It has the changes from %s to %s. Another consumer has used it, or it is another slot or server."
                                        .formatted(
                                                UnsignedText.formatLsn(confirmed),
                                                UnsignedText.formatLsn(end)));
            }
            Receiver receiver =
                    new Receiver(
                            context.env(),
                            source.stream(slot, position, attempt.subscription().publications()),
                            context.files(),
                            publisher::close,
                            position,
                            end,
                            policy::stallNanosMax);
            try (receiver;
                    SequenceFollower sequences = new SequenceFollower(attempt)) {
                new Applier(attempt, session, receiver, sequences, policy, position).run();
            } finally {
                policy.stalled(receiver.stallNanos());
            }
        }
    }

    /// Adds the remedy to the message of a limit that follows from the heap. The views show no hints.
    private static QuorateException withRemedy(QuorateException error) {
        if (!MemoryPool.isExceeded(error)) {
            return error;
        }
        String side = error.code() == ErrorCode.CONNECTION_FAILURE ? "publisher" : "subscriber";
        QuorateException explained =
                new QuorateException(
                                ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                                error.message()
                                        + "; restart the "
                                        + side
                                        + "'s nodes with a larger QUORATE_HEAP")
                        .withDetail(
                                "Nothing is lost. The subscription then goes on from this row.");
        String context = error.context();
        return context == null ? explained : explained.withContext(context);
    }

    /// Stores the error, and logs it unless it is a repetition. Throws if the cluster fails; the scheduler then starts a new job.
    private void report(Attempt attempt, QuorateException error) {
        Subscription subscription = attempt.subscription();
        SubscriptionProgress.Failure failure =
                SubscriptionProgress.Failure.of(withRemedy(error), policy.culpritOf(error));
        boolean isNew =
                attempt.call(rows -> {
                    boolean isKnown =
                            rows.progress()
                                    .filter(stored -> failure.equals(stored.failure()))
                                    .isPresent();
                    attempt.update(rows, stored -> stored.withFailure(failure));
                    return !isKnown;
                });
        if (isNew) {
            log.warn(
                    "subscription failed name={} sqlstate={} lsn={} reason={}",
                    new LogText(subscription.name()),
                    failure.sqlState(),
                    UnsignedText.formatLsn(failure.lsn()),
                    new LogText(failure.message()));
            Events.warning(
                    context.env(),
                    "replication",
                    subscription + " failed with " + failure.sqlState());
        }
        if (subscription.disablesOnError() && !RetryPolicy.isTransient(error)) {
            try (SubscriberSession session = attempt.openSession()) {
                session.disable(subscription);
            }
        }
    }
}
