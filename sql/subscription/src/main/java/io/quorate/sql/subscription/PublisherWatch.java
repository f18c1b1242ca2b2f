package io.quorate.sql.subscription;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.subscription.PublisherCommands;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.internal.replication.Publisher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Asks the publisher periodically for what a subscription does not follow: published tables that are not subscribed, and, for a
/// standby, changes of the schema. The [Applier] stores the result with its next commit.
final class PublisherWatch {
    private static final long TICK_NANOS = 500_000_000L;
    private static final int TICKS_PER_CHECK = 60;
    private static final int FINDINGS_MAX = 50;
    private static final String UNCHECKED = "the publisher could not be checked: ";

    private final Attempt attempt;
    private volatile @Nullable List<String> unfollowed;

    /// The result of the last check that succeeded. Owned by the thread.
    private List<String> lastFound;

    private PublisherWatch(Attempt attempt) {
        this.attempt = attempt;
        lastFound =
                attempt.call(SubscriptionRows::unfollowed).stream()
                        .filter(each -> !each.startsWith(UNCHECKED))
                        .toList();
    }

    /// Starts a thread that ends with the attempt.
    static PublisherWatch start(Attempt attempt) {
        PublisherWatch watch = new PublisherWatch(attempt);
        Env env = attempt.env();
        env.tasks().start("publisher-watch", Cancellation.shared(env, watch::run));
        return watch;
    }

    /// Null before the first check.
    @Nullable List<String> unfollowed() {
        return unfollowed;
    }

    private void run() {
        String checkedAgainst = null;
        for (long tick = 0; ; tick++) {
            Cancellation.sleep(attempt.env(), TICK_NANOS);
            if (Cancellation.isWanted()) {
                return;
            }
            String outline = attempt.standbyOutline();
            if (tick % TICKS_PER_CHECK == 0 || !Objects.equals(outline, checkedAgainst)) {
                check(outline);
                checkedAgainst = outline;
            }
        }
    }

    private void check(@Nullable String outline) {
        try (Publisher publisher = attempt.connect(false)) {
            PublisherCommands source = new PublisherCommands(publisher);
            List<String> found = unsubscribedTables(source);
            if (outline != null) {
                // A standby's publication has the name of its subscription.
                found.addAll(source.outline(attempt.subscription().name()).changesSince(outline));
            }
            lastFound = found.stream().limit(FINDINGS_MAX).toList();
            unfollowed = lastFound;
        } catch (QuorateException error) {
            if (!Cancellation.isWanted()) {
                // The last findings stay, since a promotion without the primary reports them.
                List<String> found = new ArrayList<>(lastFound);
                found.add(UNCHECKED + error.message());
                unfollowed = found;
            }
        }
    }

    private List<String> unsubscribedTables(PublisherCommands source) {
        Set<Long> subscribed = attempt.call(SubscriptionRows::tables).keySet();
        Schema schema = attempt.schema();
        List<String> found = new ArrayList<>();
        for (PublisherCommands.Table remote :
                source.tables(attempt.subscription().publications())) {
            if (!(schema.find(remote.schema(), remote.name(), List.of())
                            instanceof TableDescriptor table
                    && subscribed.contains(table.oid()))) {
                found.add(remote.schema() + "." + remote.name() + " is not subscribed");
            }
        }
        return found;
    }
}
