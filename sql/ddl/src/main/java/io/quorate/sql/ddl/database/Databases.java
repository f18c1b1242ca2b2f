package io.quorate.sql.ddl.database;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dependency.SystemRelationUses;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.subscription.SubscriptionChanges;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.sequence.Sequences;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/// CREATE, ALTER and DROP DATABASE, for one session.
///
/// A database is in use while a node that answers has a session in it. Nothing keeps new sessions out
/// between that check and the commit; those of a dropped database end at their next statement.
public final class Databases {
    /// As in PostgreSQL: a client's disconnect may still be on its way.
    private static final long EXIT_WAIT_NANOS = 5_000_000_000L;

    private static final long POLL_NANOS_MIN = 1_000_000L;
    private static final long POLL_NANOS_MAX = 100_000_000L;

    private final Env env;
    private final ClusterMeta meta;
    private final ClusterSessions sessions;
    private final Sequences sequences;
    private final DdlSession session;
    private final int processId;

    /// @param processId of the session that runs the statements
    public Databases(
            Env env,
            ClusterMeta meta,
            ClusterSessions sessions,
            Sequences sequences,
            DdlSession session,
            int processId) {
        this.env = env;
        this.meta = meta;
        this.sessions = sessions;
        this.sequences = sequences;
        this.session = session;
        this.processId = processId;
    }

    /// @param setOwner gives the database of an oid to a role
    public void create(ObjectStatement.CreateDatabase statement, BiConsumer<Long, Name> setOwner) {
        DatabaseOptions options = new DatabaseOptions(statement.options(), true);
        ValuesVersion chosen = options.valuesVersion();
        SchemaTransaction changes = session.changes();
        String name = statement.name().text();
        Catalog known = changes.known().catalog();
        DatabaseDescriptor template = template(options.template(), known);
        refuseTaken(name, known);
        // An empty template cannot be copied in the middle of a write, so tools may stay connected
        // to it.
        if (!known.objects(template.oid()).tables().isEmpty()) {
            awaitUnused(template, "source database", false);
        }

        Catalog catalog = changes.catalog();
        refuseTaken(name, catalog);
        template = template(options.template(), catalog);
        TemplateCopy copy = new TemplateCopy(catalog.schema(template.oid()), meta);
        DatabaseDescriptor database =
                options.applyTo(copy.descriptor(meta.allocateIds(1), name))
                        .with(options.locale(catalog.schema(template.oid()), session));
        requirePortable(template.with(database.postgresVersion()));
        changes.put(database);
        Name owner = options.owner();
        if (owner != null) {
            setOwner.accept(database.oid(), owner);
        }
        copy.writeTo(database, session, sequences);
        ValuesChange values = new ValuesChange(database.oid(), session);
        // The copy may have another locale than its template.
        values.recomputeFrom(template);
        if (chosen != null) {
            values.set(chosen);
        } else if (options.namesPostgresVersion()
                || catalog.objects(template.oid()).tables().isEmpty()) {
            values.followPresentedVersion();
        }
    }

    public void alter(ObjectStatement.AlterDatabase statement) {
        DatabaseOptions options = new DatabaseOptions(statement.options(), false);
        DatabaseDescriptor database = options.applyTo(open(statement.name().text()));
        if (!database.allowsConnections() && isCurrent(database)) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "cannot disallow connections for current database");
        }
        requirePortable(database);
        session.changes().put(database);
        ValuesVersion chosen = options.valuesVersion();
        ValuesChange values = new ValuesChange(database.oid(), session);
        if (chosen != null) {
            values.set(chosen);
        } else if (options.namesPostgresVersion()) {
            values.followPresentedVersion();
        }
    }

    /// Throws unless the objects of a database keep their meaning with this descriptor's version of PostgreSQL.
    private void requirePortable(DatabaseDescriptor changed) {
        Catalog catalog = session.changes().catalog();
        Schema old = catalog.schema(changed.oid());
        new SystemRelationUses(old, catalog.with(changed).schema(changed.oid()))
                .requirePortable(old.all());
    }

    /// ALTER DATABASE … SET and RESET.
    public void alterSettings(String name, UnaryOperator<Map<String, String>> change) {
        DatabaseDescriptor database = open(name);
        session.changes().put(database.withSettings(change.apply(database.settings())));
    }

    public void rename(String from, String to) {
        Catalog known = session.changes().known().catalog();
        DatabaseDescriptor database = known.requireDatabase(from);
        refuseTaken(to, known);
        if (isCurrent(database)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "current database cannot be renamed");
        }
        awaitUnused(database, "database", false);
        refuseTaken(to, session.changes().catalog());
        session.changes().put(open(from).withName(to));
    }

    public void drop(ObjectStatement.DropDatabase statement) {
        String name = statement.name().text();
        Catalog known = session.changes().known().catalog();
        if (statement.ifExists() && known.database(name) == null) {
            session.notice("00000", "database \"" + name + "\" does not exist, skipping");
            return;
        }
        DatabaseDescriptor database = known.requireDatabase(name);
        if (database.isTemplate()) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "cannot drop a template database");
        }
        if (isCurrent(database)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE, "cannot drop the currently open database");
        }
        SubscriptionChanges.refuseDropOf(database, session);
        awaitUnused(database, "database", statement.force());
        session.changes().remove(open(name));
    }

    /// The database of that name, to be changed.
    public DatabaseDescriptor open(String name) {
        return session.changes().catalog().requireDatabase(name);
    }

    private boolean isCurrent(DatabaseDescriptor database) {
        return database.oid() == session.changes().known().databaseOid();
    }

    private static DatabaseDescriptor template(String name, Catalog catalog) {
        DatabaseDescriptor template = catalog.database(name);
        if (template == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_CATALOG_NAME,
                    "template database \"" + name + "\" does not exist");
        }
        return template;
    }

    private static void refuseTaken(String name, Catalog catalog) {
        if (catalog.database(name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_DATABASE, "database \"" + name + "\" already exists");
        }
    }

    /// Waits for the other sessions of a database to end; throws OBJECT_IN_USE if they stay.
    ///
    /// @param force ends them, and does not wait for those that a pool opens in their place
    private void awaitUnused(DatabaseDescriptor database, String what, boolean force) {
        List<Integer> others = othersIn(database);
        List<Integer> ended = force ? others : List.of();
        ended.forEach(sessions::end);
        Backoff backoff = new Backoff(env, POLL_NANOS_MIN, POLL_NANOS_MAX);
        while (!others.isEmpty()) {
            if (backoff.spentNanos() > EXIT_WAIT_NANOS) {
                throw new QuorateException(
                                ErrorCode.OBJECT_IN_USE,
                                what
                                        + " \""
                                        + database.name()
                                        + "\" is being accessed by other users")
                        .withDetail(
                                others.size() == 1
                                        ? "There is 1 other session using the database."
                                        : "There are "
                                                + others.size()
                                                + " other sessions using the database.");
            }
            backoff.pause();
            others =
                    othersIn(database).stream()
                            .filter(other -> !force || ended.contains(other))
                            .toList();
        }
    }

    private List<Integer> othersIn(DatabaseDescriptor database) {
        return sessions.in(database.oid()).stream()
                .map(SessionActivity::processId)
                .filter(other -> other != processId)
                .toList();
    }
}
