package io.quorate.sql.ddl.subscription;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.OnSubscription;
import io.quorate.sql.parse.ast.ObjectStatement.OnSubscription.Verb;
import io.quorate.sql.type.numeric.UnsignedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// CREATE, ALTER and DROP SUBSCRIPTION. They call the publisher between their steps, since a step may run several times and holds locks.
public record SubscriptionChanges(
        DdlSession session, Steps steps, Publisher.Connector connector, long nowMicros) {
    /// In a cluster. One node may have to run them all.
    public static final int SUBSCRIPTIONS_MAX = 32;

    /// The session's transaction.
    public interface Steps {
        /// Runs a part of the statement, again after a conflict.
        <T> T run(Supplier<T> step);

        void commit();

        void refuseInBlock(String command);
    }

    /// Returns the command tag.
    public String run(OnSubscription statement) {
        SubscriptionOptions options = new SubscriptionOptions(statement);
        if (statement.verb() == Verb.CREATE) {
            create(options);
        } else if (options.refreshes()) {
            refresh(statement, options);
        } else {
            steps.run(() -> alter(statement, options));
        }
        options.noticeIneffective(session);
        return statement.verb() == Verb.CREATE ? "CREATE SUBSCRIPTION" : "ALTER SUBSCRIPTION";
    }

    private void create(SubscriptionOptions options) {
        if (options.createsSlot()) {
            steps.refuseInBlock("CREATE SUBSCRIPTION ... WITH (create_slot = true)");
        }
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal("must be superuser to create subscriptions");
        }
        Subscription created = steps.run(() -> requireRoom(options.define(session.newId())));
        if (!options.connects()) {
            steps.run(() -> store(created, 0, List.of(), false));
            session.warn(
                    "01000",
                    "tables were not subscribed, you will have to run ALTER SUBSCRIPTION ... REFRESH PUBLICATION to subscribe the tables");
            return;
        }
        try (Publisher publisher = connect(created)) {
            PublisherCommands source = new PublisherCommands(publisher);
            List<PublisherCommands.Table> tables = tablesOf(created, source);
            String slot = created.slot();
            if (slot == null || !options.createsSlot()) {
                steps.run(() -> store(created, 0, tables, options.copies()));
                return;
            }
            steps.run(() -> targetsOf(tables));
            steps.commit();
            long position = source.createSlot(slot);
            try {
                steps.run(() -> store(created, position, tables, options.copies()));
                steps.commit();
            } catch (QuorateException error) {
                throw error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                        ? error
                        : withoutSlot(error, source, slot);
            }
            session.notice("00000", "created replication slot \"" + slot + "\" on publisher");
        }
    }

    /// Drops the slot of a statement that has failed, or says in its error that the slot remains.
    private static QuorateException withoutSlot(
            QuorateException error, PublisherCommands source, String slot) {
        try {
            source.dropSlot(slot);
            return error;
        } catch (QuorateException unreachable) {
            return error.withHint("Drop the replication slot \"" + slot + "\" on the publisher.");
        }
    }

    private Subscription requireRoom(Subscription created) {
        SchemaTransaction changes = session.changes();
        refuseTaken(created.name(), changes.known());
        if (changes.catalog().scopes().values().stream()
                        .mapToInt(each -> Subscription.allIn(each).size())
                        .sum()
                >= SUBSCRIPTIONS_MAX) {
            throw new QuorateException(
                    ErrorCode.CONFIGURATION_LIMIT_EXCEEDED,
                    "a cluster has at most " + SUBSCRIPTIONS_MAX + " subscriptions");
        }
        return created;
    }

    private Subscription store(
            Subscription created,
            long position,
            List<PublisherCommands.Table> tables,
            boolean copies) {
        session.changes().put(requireRoom(created));
        session.changes().put(new RightsDescriptor(created.oid(), session.principal().oid(), null));
        SubscriptionRows rows = rowsOf(created, session);
        rows.create(position, nowMicros);
        rows.setTables(targetsOf(tables), copies);
        return created;
    }

    private Subscription alter(OnSubscription statement, SubscriptionOptions options) {
        Subscription changed = options.applyTo(current(statement.name().text()));
        SubscriptionRows rows = rowsOf(changed, session);
        SubscriptionProgress progress = rows.progress().orElse(null);
        if (progress == null) {
            rows.create(0, nowMicros);
        } else if (statement.verb() == Verb.SKIP
                && changed.skipLsn() != 0
                && changed.skipLsn() < progress.position()) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "skip WAL location (LSN %s) must be greater than origin LSN %s"
                            .formatted(
                                    UnsignedText.formatLsn(changed.skipLsn()),
                                    UnsignedText.formatLsn(progress.position())));
        }
        session.changes().put(changed);
        return changed;
    }

    private void refresh(OnSubscription statement, SubscriptionOptions options) {
        Subscription planned = steps.run(() -> options.applyTo(current(statement.name().text())));
        String command =
                statement.verb() == Verb.REFRESH
                        ? "ALTER SUBSCRIPTION ... REFRESH"
                        : "ALTER SUBSCRIPTION with refresh";
        if (!planned.isEnabled()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    command + " is not allowed for disabled subscriptions");
        }
        steps.refuseInBlock(command);
        try (Publisher publisher = connect(planned)) {
            List<PublisherCommands.Table> tables =
                    tablesOf(planned, new PublisherCommands(publisher));
            steps.run(() -> {
                requireSame(planned, alter(statement, options));
                rowsOf(planned, session).setTables(targetsOf(tables), options.copies());
                return planned;
            });
        }
    }

    public String drop(ObjectStatement.Drop statement) {
        if (statement.names().size() > 1 || statement.names().getFirst().parts().size() > 1) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "DROP SUBSCRIPTION takes one name, without a schema");
        }
        String name = statement.names().getFirst().last();
        if (statement.ifExists()
                && steps.run(() -> Subscription.find(name, session.changes().known()) == null)) {
            session.notice("00000", "subscription \"" + name + "\" does not exist, skipping");
            return "DROP SUBSCRIPTION";
        }
        Subscription dropped = steps.run(() -> current(name).withEnabled(false));
        if (dropped.slot() != null) {
            steps.refuseInBlock("DROP SUBSCRIPTION");
            dropSlot(dropped, dropped.slot());
        }
        steps.run(() -> {
            requireSame(dropped, current(name));
            rowsOf(dropped, session).delete();
            session.changes().remove(dropped);
            return dropped;
        });
        return "DROP SUBSCRIPTION";
    }

    /// Disables the subscription first, so that its worker releases the slot.
    private void dropSlot(Subscription disabled, String slot) {
        try (Publisher publisher = connect(disabled)) {
            steps.run(() -> {
                requireSame(disabled, current(disabled.name()).withEnabled(false));
                session.changes().put(disabled);
                return disabled;
            });
            steps.commit();
            session.notice(
                    "00000",
                    new PublisherCommands(publisher).dropSlot(slot)
                            ? "dropped replication slot \"" + slot + "\" on publisher"
                            : "replication slot \""
                                    + slot
                                    + "\" does not exist on publisher, skipping");
        } catch (QuorateException error) {
            throw error.hint() != null
                    ? error
                    : error.withHint(
                            "To drop it without its slot, first run ALTER SUBSCRIPTION with DISABLE, and with SET (slot_name = NONE).");
        }
    }

    public static void rename(String from, String to, DdlSession session) {
        Subscription old = owned(from, session.changes().known(), session.principal());
        refuseTaken(to, session.changes().known());
        session.changes().put(RecordCopy.of(old).set(Subscription::name).to(to).build());
    }

    /// Finds a subscription that the role may change. An owner who is no longer a superuser may not.
    public static Subscription owned(String name, Schema schema, Principal role) {
        Subscription found = Subscription.require(name, schema);
        role.requireOwner(Securable.of(found, schema));
        if (!role.isSuperuser()) {
            throw Principal.refusal("must be superuser to change subscriptions");
        }
        return found;
    }

    /// Throws 55006 if the database has a subscription, whose slot would stay on the publisher.
    public static void refuseDropOf(DatabaseDescriptor database, DdlSession session) {
        for (Subscription each :
                Subscription.allIn(session.changes().catalog().objects(database.oid()))) {
            if (rowsOf(each, session).progress().isPresent()) {
                throw new QuorateException(
                                ErrorCode.OBJECT_IN_USE,
                                "database \""
                                        + database.name()
                                        + "\" is being used by logical replication subscription")
                        .withHint("Drop the subscription \"" + each.name() + "\" first.");
            }
        }
    }

    /// The snapshot must not be older than the catalog, or a new subscription would look detached.
    private Subscription current(String name) {
        SchemaTransaction changes = session.changes();
        Subscription stored = owned(name, changes.known(), session.principal());
        if (!changes.keepsSnapshot()) {
            changes.transaction().beginStatement();
        }
        return rowsOf(stored, session).effective(stored);
    }

    private static SubscriptionRows rowsOf(Subscription subscription, DdlSession session) {
        return new SubscriptionRows(session.changes().transaction(), subscription.oid());
    }

    private Publisher connect(Subscription subscription) {
        return connector.connect(
                ConnectionString.parse(subscription.connection()), subscription.name(), true);
    }

    private List<PublisherCommands.Table> tablesOf(
            Subscription subscription, PublisherCommands source) {
        List<String> missing = new ArrayList<>(subscription.publications());
        missing.removeAll(source.publications());
        missing.forEach(name ->
                session.warn(
                        "42704", "publication \"" + name + "\" does not exist on the publisher"));
        return source.tables(subscription.publications());
    }

    private Set<Long> targetsOf(List<PublisherCommands.Table> tables) {
        Schema schema = session.changes().known();
        Set<Long> oids = new TreeSet<>();
        tables.forEach(table ->
                oids.add(PublisherCommands.target(table.schema(), table.name(), schema).oid()));
        return oids;
    }

    private static void refuseTaken(String name, Schema schema) {
        if (Subscription.find(name, schema) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "subscription \"" + name + "\" already exists");
        }
    }

    private static void requireSame(Subscription expected, Subscription found) {
        if (!found.equals(expected)) {
            throw new QuorateException(
                    ErrorCode.SERIALIZATION_FAILURE,
                    "subscription \"" + found.name() + "\" was changed concurrently");
        }
    }
}
