package io.quorate.sql.upgrade;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.recompute.YieldingSessions;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts the old forms in a database before this node opens a session there. Thread-safe.
///
/// Each step is an ordinary schema change, so it is safe beside other nodes that convert too, or
/// that run the previous release and still serve the database. The catalog is the only durable
/// state, so after a crash the next attempt finds what is left.
///
/// Only a shared partition that cannot be converted keeps a database closed. All other old forms go
/// on working, and are tried again at the node's next start.
public final class CatalogUpgrade {
    /// The start-up parameter with which a superuser opens a database without its upgrade.
    public static final String SKIP_SETTING = "quorate_skip_upgrade";

    private static final Logger log = LoggerFactory.getLogger(CatalogUpgrade.class);
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// How long a client waits for a running upgrade before it is refused.
    private static final long WAIT_NANOS = 10 * SECOND_NANOS;

    /// The least pause after a failure. A longer attempt pauses for as long as it took.
    private static final long PAUSE_NANOS_MIN = 5 * SECOND_NANOS;

    /// The SQLSTATE classes whose messages name only objects. The others may quote a row.
    private static final List<String> SHOWN_CLASSES = List.of("23", "53", "55", "57");

    private final Env env;
    private final SchemaManager schemas;

    /// By database, a version of its objects that needs no further attempt.
    private final Map<Long, SchemaObjects> checked = new ConcurrentHashMap<>();

    /// By database, the attempt that is running or has failed.
    private final Map<Long, Attempt> attempts = new ConcurrentHashMap<>();

    /// Runs the schema changes of an upgrade.
    public interface Sessions {
        /// Commits a change in a superuser's session with a short `lock_timeout`, and returns its
        /// notices.
        List<Session.Notice> changeSchema(long database, Consumer<DdlSession> change);
    }

    public CatalogUpgrade(SchemaManager schemas) {
        this.env = schemas.env();
        this.schemas = schemas;
    }

    /// Returns when a database has been converted. Throws CANNOT_CONNECT_NOW with the progress if
    /// that takes long, and OBJECT_NOT_IN_PREREQUISITE_STATE if it has failed.
    public void await(long database, Sessions sessions) {
        Attempt attempt = start(database, sessions);
        if (attempt == null || Boolean.TRUE.equals(attempt.ended.await(env, WAIT_NANOS))) {
            return;
        }
        if (!attempt.hasFailed()) {
            throw new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, attempt.describe())
                    .withHint("Connect again later.");
        }
        throw new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, attempt.describe())
                .withHint(
                        "No row is lost. Remove the cause, and connect again. To read or repair the table, connect as a superuser with options='-c %s=on'."
                                .formatted(SKIP_SETTING));
    }

    /// Starts to convert all databases that need it.
    public void startAll(Sessions sessions) {
        schemas.catalog().databases().forEach(database -> start(database.oid(), sessions));
    }

    /// Describes the databases that this node keeps closed, for the cluster's health.
    public List<String> problems() {
        Catalog catalog = schemas.leases().current();
        return attempts.values().stream()
                .filter(attempt ->
                        catalog != null
                                && catalog.objects(attempt.database).tables().values().stream()
                                        .anyMatch(SharedPartitions::areIn))
                .map(Attempt::describe)
                .toList();
    }

    /// Returns the attempt that decides whether a database opens; null if it needs none.
    private @Nullable Attempt start(long database, Sessions sessions) {
        Catalog catalog = schemas.catalog();
        if (catalog.database(database) == null) {
            return null;
        }
        SchemaObjects objects = catalog.objects(database);
        SchemaObjects known = checked.get(database);
        if (known == null) {
            checked.keySet().removeIf(each -> catalog.database(each) == null);
        }
        // Definitions that do not bind stay as they are, so each start of a node tries them once.
        boolean bindsDefinitions =
                known == null && DefinitionUpgrade.isNeeded(catalog.schema(database));
        if (!bindsDefinitions
                && !hasOldForms(objects, Objects.requireNonNullElse(known, SchemaObjects.NONE))) {
            checked.put(database, objects);
            attempts.remove(database);
            return null;
        }
        Attempt next = new Attempt(catalog.schema(database), bindsDefinitions, sessions);
        Attempt attempt =
                attempts.merge(database, next, (last, _) -> last.mayBeRepeated() ? next : last);
        if (attempt == next) {
            env.tasks().start("catalog-upgrade", () -> next.run(objects));
        }
        return attempt;
    }

    /// Whether one of the objects that have changed since an earlier version has an old form.
    /// A known table that lacks its mark waits for the next start: its scan would hold up logins.
    private static boolean hasOldForms(SchemaObjects objects, SchemaObjects earlier) {
        for (Change<Long, TableDescriptor> change :
                objects.tables().changesSince(earlier.tables())) {
            TableDescriptor table = change.after();
            if (table != null
                    && (SharedPartitions.areIn(table)
                            || (change.before() == null && TableChecks.isUnmarked(table)))) {
                return true;
            }
        }
        return objects.routines().changesSince(earlier.routines()).stream()
                .flatMap(change -> Stream.ofNullable(change.after()))
                .anyMatch(TextBodies::isIn);
    }

    /// One run of all steps in a database.
    private final class Attempt {
        final long database;

        /// True if the database may open.
        final Promise<Boolean> ended = new Promise<>();

        private final String name;
        private final boolean bindsDefinitions;
        private final Sessions sessions;

        /// The progress, or the reason of the failure.
        private volatile String status = "reading the catalog";

        private volatile long repeatAtNanos;

        Attempt(Schema schema, boolean bindsDefinitions, Sessions sessions) {
            database = schema.databaseOid();
            name = schema.database().name();
            this.bindsDefinitions = bindsDefinitions;
            this.sessions = sessions;
        }

        boolean hasFailed() {
            return Boolean.FALSE.equals(ended.peek());
        }

        boolean mayBeRepeated() {
            return hasFailed() && env.clock().nanos() - repeatAtNanos >= 0;
        }

        String describe() {
            return (hasFailed()
                            ? "the upgrade of database \"%s\" has failed: %s"
                            : "database \"%s\" is being upgraded: %s")
                    .formatted(name, status);
        }

        /// @param objects those of the database when the attempt was found to be needed
        void run(SchemaObjects objects) {
            long began = env.clock().nanos();
            log.info("database upgrade begins database={}", name);
            boolean mayOpen = false;
            try {
                convertPartitions();
                convertOthers();
                checked.put(database, objects);
                attempts.remove(database, this);
                mayOpen = true;
                log.info("database upgrade finished database={}", name);
            } catch (QuorateException error) {
                String step = status;
                status = step + ": " + report(error);
            } finally {
                long now = env.clock().nanos();
                repeatAtNanos = now + Math.max(PAUSE_NANOS_MIN, now - began);
                ended.complete(mayOpen);
            }
        }

        private void convertPartitions() {
            List<TableDescriptor> tables = tables(SharedPartitions::areIn);
            for (int i = 0; i < tables.size(); i++) {
                TableDescriptor table = tables.get(i);
                String step =
                        "partitions of table \"%s.%s\" (%d of %d)"
                                .formatted(table.schema(), table.name(), i + 1, tables.size());
                status = step;
                // Another node may be first.
                AtomicBoolean isCopiedHere = new AtomicBoolean();
                commit(session ->
                        isCopiedHere.set(
                                PartitionUpgrade.run(
                                        table.oid(),
                                        session,
                                        phase -> status = step + ", " + phase)));
                if (isCopiedHere.get()) {
                    Events.info(
                            env, "upgrade", inDatabase("the " + step + " have their own storage"));
                }
            }
        }

        /// Runs the steps that bind queries, which may read partitions.
        private void convertOthers() {
            if (bindsDefinitions) {
                tryToCommit("definitions", session -> new DefinitionUpgrade(session).run());
            }
            if (schema().routines().stream().anyMatch(TextBodies::isIn)) {
                tryToCommit(
                        "bodies of routines",
                        session ->
                                TextBodies.convert(session.changes().known().routines(), session));
            }
            List<Long> done = new ArrayList<>();
            for (TableDescriptor table : tables(TableChecks::isUnmarked)) {
                if (!TableChecks.areNeeded(table)
                        || tryToCommit(
                                "table \"%s.%s\"".formatted(table.schema(), table.name()),
                                session -> TableChecks.run(table.oid(), session))) {
                    done.add(table.oid());
                }
            }
            if (!done.isEmpty()) {
                tryStep("marking tables", () -> untilDone(() -> mark(done)));
            }
        }

        /// Takes no locks. A concurrent change may overwrite a mark, which only repeats the checks.
        private void mark(List<Long> tables) {
            schemas.inBackground(publisher ->
                    publisher.publish(change ->
                            tables.stream()
                                    .flatMap(oid -> Stream.ofNullable(change.working().table(oid)))
                                    .forEach(table -> change.put(TableChecks.marked(table)))));
        }

        private boolean tryToCommit(String step, Consumer<DdlSession> change) {
            return tryStep(step, () -> commit(change));
        }

        /// Runs a step without which the database works too, and returns whether it succeeded.
        private boolean tryStep(String step, Runnable work) {
            status = step;
            try {
                work.run();
                return true;
            } catch (QuorateException error) {
                report(error);
                return false;
            }
        }

        private void commit(Consumer<DdlSession> change) {
            untilDone(() -> {
                for (Session.Notice notice : sessions.changeSchema(database, change)) {
                    log.warn("database upgrade: {}", inDatabase(notice.message()));
                    if (notice.severity().equals("WARNING")) {
                        Events.warning(env, "upgrade", inDatabase(notice.message()));
                    }
                }
            });
        }

        /// Repeats work that has met a lock, a conflict or a lost node.
        private void untilDone(Runnable work) {
            while (true) {
                try {
                    work.run();
                    return;
                } catch (QuorateException error) {
                    if (!YieldingSessions.isTransient(error)
                            || error.code() == ErrorCode.QUERY_CANCELED
                            || schemas.isStopped()) {
                        throw error;
                    }
                    log.info(
                            "database upgrade waits database={} step=\"{}\" reason=\"{}\"",
                            name,
                            status,
                            error.message());
                    env.tasks().sleepNanos(SECOND_NANOS);
                }
            }
        }

        /// Logs the failure of the current step, and returns the reason that anybody may see.
        private String report(QuorateException error) {
            log.warn("database upgrade failed database={} step=\"{}\"", name, status, error);
            String reason =
                    SHOWN_CLASSES.stream().anyMatch(error.sqlState()::startsWith)
                            ? error.message()
                            : "SQLSTATE %s, see the log of node %d"
                                    .formatted(error.sqlState(), env.node().value());
            Events.warning(
                    env,
                    "upgrade",
                    inDatabase("the upgrade has failed: " + status + ": " + reason));
            return reason;
        }

        private List<TableDescriptor> tables(Predicate<TableDescriptor> condition) {
            return schema().tables().stream().filter(condition).toList();
        }

        private Schema schema() {
            return schemas.catalog().schema(database);
        }

        private String inDatabase(String message) {
            return "in database " + Identifiers.quote(name) + ", " + message;
        }
    }
}
