package io.quorate.sql.ddl;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.alter.Alteration;
import io.quorate.sql.ddl.collation.CollationChanges;
import io.quorate.sql.ddl.database.Databases;
import io.quorate.sql.ddl.extension.ExtensionMembers;
import io.quorate.sql.ddl.extension.ExtensionRegistry;
import io.quorate.sql.ddl.extension.Extensions;
import io.quorate.sql.ddl.hierarchy.Parentage;
import io.quorate.sql.ddl.policy.PolicyChanges;
import io.quorate.sql.ddl.publication.PublicationChanges;
import io.quorate.sql.ddl.publication.PublicationUpkeep;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.CrossDatabaseNames;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.LaterNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.role.LargeObjectChanges;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.role.Roles;
import io.quorate.sql.ddl.routine.OperatorChanges;
import io.quorate.sql.ddl.routine.RangeBuilder;
import io.quorate.sql.ddl.routine.RoutineChanges;
import io.quorate.sql.ddl.routine.StandardBodies;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.table.SequenceChanges;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.textsearch.ConfigurationChanges;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.ddl.type.DomainChanges;
import io.quorate.sql.ddl.type.RowTypeUsers;
import io.quorate.sql.ddl.type.TypeAlterations;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.sequence.Sequences;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Authorizes DDL statements, hands each to the code that carries it out, and gives what it creates an owner. One per node.
public final class DdlStatements {
    private final RegionAdmin regions;
    private final SchemaManager schemas;
    private final ClusterMeta meta;
    private final ClusterSessions sessions;
    private final Sequences sequences;

    public DdlStatements(
            RegionAdmin regions,
            SchemaManager schemas,
            ClusterMeta meta,
            ClusterSessions sessions,
            Sequences sequences) {
        this.regions = regions;
        this.schemas = schemas;
        this.meta = meta;
        this.sessions = sessions;
        this.sequences = sequences;
    }

    /// Runs a statement on tables, other objects or roles. Returns the command tag.
    public String run(Statement statement, DdlStatementSession session) {
        return completed(
                session,
                () ->
                        statement instanceof RoleStatement role
                                ? alterRoles(role, session)
                                : authorized(statement, session));
    }

    /// Runs one step of a statement that runs other statements between its steps.
    public <T> T runStep(Statement statement, DdlStatementSession session, Supplier<T> step) {
        return completed(session, () -> authorized(statement, session, _ -> step.get()));
    }

    /// Runs a change, and then updates what follows from it.
    private <T> T completed(DdlStatementSession session, Supplier<T> change) {
        Schema before = session.changes().known();
        T result = keepingRowTypes(session, change);
        if (session.changes().known() != before) {
            Recomputation.run(Staleness.ofStatement(before, session), session);
            ExtensionMembers.record(before, schemas.catalog(), session);
        }
        return result;
    }

    /// Runs the first step of DETACH PARTITION CONCURRENTLY. See [Parentage#detachConcurrently].
    public List<TableDescriptor> detachConcurrently(
            TableStatement.AlterTable statement,
            AlterAction.DetachPartition detach,
            DdlSession session) {
        if (Relations.find(statement.name(), session) instanceof TableDescriptor table
                && table.isPartitioned()) {
            return new Parentage(session).detachConcurrently(table, detach);
        }
        new Alteration(statement, meta, regions, session).run();
        return List.of();
    }

    /// Runs a statement, then updates what uses the row types of the tables that it changed.
    public static <T> T keepingRowTypes(DdlSession session, Supplier<T> statement) {
        Schema before = session.changes().known();
        T result = statement.get();
        RowTypeUsers.update(before, session);
        return result;
    }

    private String authorized(Statement statement, DdlStatementSession session) {
        return authorized(
                statement,
                session,
                adopt ->
                        switch (statement) {
                            case TableStatement table -> carryOut(table, session, adopt);
                            case ObjectStatement object -> carryOut(object, session, adopt);
                            default ->
                                    throw DdlErrors.unsupported(
                                            "this statement in CREATE SCHEMA",
                                            statement.position());
                        });
    }

    /// Checks the statement against the schema that it changes, and so again if it restarts.
    ///
    /// @param work is given the action that gives owners to what it has created so far
    private <T> T authorized(
            Statement statement, DdlStatementSession session, Function<Runnable, T> work) {
        Schema before = session.changes().known();
        CrossDatabaseNames.refuseIn(statement, before);
        session.authorize(statement);
        ColumnCollations.extendedIn(statement, session)
                .forEach(each -> ColumnCollations.announce(each.locale(), session));
        // The statement's expressions could change the role.
        long creator = session.principal().oid();
        Runnable adopt = () -> Ownership.adopt(creator, before, schemas.catalog(), session);
        T result = work.apply(adopt);
        adopt.run();
        LaterNames.update(before, schemas.catalog(), session);
        StandardBodies.keepMeaning(before, session);
        PublicationUpkeep.after(statement, before, session);
        return result;
    }

    /// @param adopt gives owners to what the statement has created so far
    private String carryOut(TableStatement statement, DdlStatementSession session, Runnable adopt) {
        return switch (statement) {
            case TableStatement.CreateTable create -> {
                new CreateTable(meta, session).run(create);
                yield "CREATE TABLE";
            }
            case TableStatement.CreateIndex create -> {
                new IndexStatements(session).create(create, false);
                yield "CREATE INDEX";
            }
            case TableStatement.AlterTable alter -> {
                new Alteration(alter, meta, regions, session).run();
                yield "ALTER " + alter.kind().sql();
            }
            case TableStatement.CreateTableAs create ->
                    new CreateTableAs(new CreateTable(meta, session), session, adopt).run(create);
        };
    }

    /// Runs a statement, and returns its command tag.
    private String carryOut(
            ObjectStatement statement, DdlStatementSession session, Runnable adopt) {
        switch (statement) {
            case ObjectStatement.CreateTrigger create -> new TriggerChanges(session).create(create);
            case ObjectStatement.RenameTrigger rename -> new TriggerChanges(session).rename(rename);
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.TRIGGER ->
                    new TriggerChanges(session).drop(drop);
            case ObjectStatement.CreatePolicy create -> new PolicyChanges(session).create(create);
            case ObjectStatement.AlterPolicy alter -> new PolicyChanges(session).alter(alter);
            case ObjectStatement.RenamePolicy rename -> new PolicyChanges(session).rename(rename);
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.POLICY ->
                    new PolicyChanges(session).drop(drop);
            case ObjectStatement.OnSubscription _ ->
                    throw Check.unreachable("it commits its own steps");
            case ObjectStatement.CreatePublication create ->
                    new PublicationChanges(session).create(create);
            case ObjectStatement.AlterPublication alter ->
                    new PublicationChanges(session).alter(alter);
            case ObjectStatement.AlterObject alter when alter.kind() == ObjectKind.PUBLICATION ->
                    new PublicationChanges(session).alter(alter);
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.PUBLICATION ->
                    new PublicationChanges(session).drop(drop);
            case ObjectStatement.Drop drop -> new Drops(drop, session).run();
            case ObjectStatement.OnRoutines routines -> {
                return new RoutineChanges(session).run(routines.command());
            }
            case ObjectStatement.InvalidateConstraints update -> {
                return "UPDATE " + ConstraintInvalidation.run(update, session);
            }
            case ObjectStatement.Truncate truncate -> Truncate.run(truncate, true, session);
            case ObjectStatement.CreateSequence create ->
                    new SequenceChanges(session).create(create);
            case ObjectStatement.AlterObject alter
                    when alter.kind() == ObjectKind.LARGE_OBJECT
                            && alter.action() instanceof AlterAction.OwnerTo to ->
                    new LargeObjectChanges(session).changeOwner(alter.name(), to.owner());
            case ObjectStatement.CommentOn comment when comment.kind() == ObjectKind.LARGE_OBJECT ->
                    new LargeObjectChanges(session).comment(comment.name(), comment.comment());
            case ObjectStatement.CommentOn comment -> Comments.comment(comment, session);
            case ObjectStatement.CreateView create -> Views.create(create, session);
            case ObjectStatement.CreateSchema create -> createSchema(create, session, adopt);
            case ObjectStatement.CreateSearchConfiguration create ->
                    new ConfigurationChanges(session).create(create);
            case ObjectStatement.AlterSearchMapping alter ->
                    new ConfigurationChanges(session).alter(alter);

            case ObjectStatement.AlterObject alter
                    when alter.kind() == ObjectKind.DATABASE
                            && alter.action() instanceof AlterAction.RenameTo rename ->
                    databases(session).rename(alter.name().last(), rename.name().text());
            case ObjectStatement.AlterObject alter
                    when alter.kind() == ObjectKind.EXTENSION
                            && alter.action() instanceof AlterAction.SetSchema set ->
                    Extensions.move(
                            alter.name().last(),
                            set,
                            session,
                            member -> authorized(member, session));
            case ObjectStatement.AlterObject alter -> new ObjectChanges(session).alter(alter);
            case ObjectStatement.OnOperators operators -> {
                return new OperatorChanges(session).run(operators.command());
            }
            case ObjectStatement.CreateRange create -> new RangeBuilder(create, session).create();
            case ObjectStatement.CreateEnum create -> UserTypes.createEnum(create, session);
            case ObjectStatement.AddEnumValue add -> UserTypes.addValue(add, session);
            case ObjectStatement.RenameEnumValue rename -> UserTypes.renameValue(rename, session);
            case ObjectStatement.CreateComposite create ->
                    UserTypes.createComposite(create, session);
            case ObjectStatement.AlterComposite alter -> TypeAlterations.alter(alter, session);
            case ObjectStatement.AlterDomain alter -> DomainChanges.apply(alter, session);
            case ObjectStatement.CreateDomain create -> UserTypes.createDomain(create, session);
            case ObjectStatement.CreateObject create -> new ObjectChanges(session).create(create);
            case ObjectStatement.RefreshCollation refresh ->
                    new CollationChanges(session).refresh(refresh.name());
            case ObjectStatement.RefreshMaterializedView refresh ->
                    MaterializedViews.refresh(refresh, session);
            case ObjectStatement.AlterSequence alter -> new SequenceChanges(session).alter(alter);
            case ObjectStatement.CreateDatabase create -> {
                refuseInBlock("CREATE DATABASE", session);
                databases(session)
                        .create(create, (oid, owner) -> Ownership.change(oid, owner, session));
            }
            case ObjectStatement.AlterDatabase alter -> databases(session).alter(alter);
            case ObjectStatement.DropDatabase drop -> {
                refuseInBlock("DROP DATABASE", session);
                DatabaseDescriptor dropped =
                        session.changes().known().catalog().database(drop.name().text());
                if (drop.force() && dropped != null && !session.principal().isSuperuser()) {
                    sessions.in(dropped.oid())
                            .forEach(
                                    other -> session.principal().requireSignal(other.user(), true));
                }
                databases(session).drop(drop);
            }
            case ObjectStatement.Tuning tuning -> {
                return StorageHints.accept(tuning, session);
            }
            case ObjectStatement.CreateExtension _, ObjectStatement.UpdateExtension _ ->
                    throw Check.unreachable("it runs in steps");
            case ObjectStatement.RegisterExtension register -> {
                return ExtensionRegistry.run(register, session);
            }
        }
        return tagOf(statement);
    }

    private static String tagOf(ObjectStatement statement) {
        return switch (statement) {
            case ObjectStatement.CreateTrigger _ -> "CREATE TRIGGER";
            case ObjectStatement.RenameTrigger _ -> "ALTER TRIGGER";
            case ObjectStatement.CreatePolicy _ -> "CREATE POLICY";
            case ObjectStatement.AlterPolicy _, ObjectStatement.RenamePolicy _ -> "ALTER POLICY";
            case ObjectStatement.CreatePublication _ -> "CREATE PUBLICATION";
            case ObjectStatement.AlterPublication _ -> "ALTER PUBLICATION";
            case ObjectStatement.Drop drop -> "DROP " + drop.kind().sql();
            case ObjectStatement.Truncate _ -> "TRUNCATE TABLE";
            case ObjectStatement.CreateSequence _ -> "CREATE SEQUENCE";
            case ObjectStatement.CommentOn _ -> "COMMENT";
            case ObjectStatement.CreateView _ -> "CREATE VIEW";
            case ObjectStatement.CreateSchema _ -> "CREATE SCHEMA";
            case ObjectStatement.CreateSearchConfiguration _ -> "CREATE TEXT SEARCH CONFIGURATION";
            case ObjectStatement.AlterSearchMapping _ -> "ALTER TEXT SEARCH CONFIGURATION";
            case ObjectStatement.AlterObject alter -> "ALTER " + alter.kind().sql();
            case ObjectStatement.CreateRange _,
                    ObjectStatement.CreateEnum _,
                    ObjectStatement.CreateComposite _ ->
                    "CREATE TYPE";
            case ObjectStatement.AddEnumValue _,
                    ObjectStatement.RenameEnumValue _,
                    ObjectStatement.AlterComposite _ ->
                    "ALTER TYPE";
            case ObjectStatement.AlterDomain _ -> "ALTER DOMAIN";
            case ObjectStatement.CreateDomain _ -> "CREATE DOMAIN";
            case ObjectStatement.CreateObject create -> "CREATE " + create.kind().sql();
            case ObjectStatement.RefreshCollation _ -> "ALTER COLLATION";
            case ObjectStatement.RefreshMaterializedView _ -> "REFRESH MATERIALIZED VIEW";
            case ObjectStatement.AlterSequence _ -> "ALTER SEQUENCE";
            case ObjectStatement.CreateDatabase _ -> "CREATE DATABASE";
            case ObjectStatement.AlterDatabase _ -> "ALTER DATABASE";
            case ObjectStatement.DropDatabase _ -> "DROP DATABASE";
            case ObjectStatement.OnRoutines _,
                    ObjectStatement.CreateExtension _,
                    ObjectStatement.UpdateExtension _,
                    ObjectStatement.RegisterExtension _,
                    ObjectStatement.OnOperators _,
                    ObjectStatement.OnSubscription _,
                    ObjectStatement.InvalidateConstraints _,
                    ObjectStatement.Tuning _ ->
                    throw Check.unreachable("its own code gives the tag");
        };
    }

    private String alterRoles(RoleStatement statement, DdlStatementSession session) {
        session.authorize(statement);
        if (statement instanceof RoleStatement.AlterSetting alter) {
            boolean ofDatabase = alter.role() == null && alter.database() != null;
            UnaryOperator<Map<String, String>> change =
                    defaults -> session.changedDefaults(defaults, alter.setting(), ofDatabase);
            if (alter.role() != null) {
                Roles.alterSettings(alter.role(), alter.database(), change, session);
                return "ALTER ROLE";
            }
            if (alter.database() != null) {
                databases(session).alterSettings(alter.database().text(), change);
                return "ALTER DATABASE";
            }
            Roles.alterSettingsOfAll(change, session);
            return "ALTER ROLE";
        }
        Schema before = session.changes().known();
        String tag =
                Roles.run(
                        statement,
                        (owned, cascade) -> Drops.drop(owned, cascade, session),
                        session);
        // DROP OWNED drops tables.
        PublicationUpkeep.after(statement, before, session);
        return tag;
    }

    /// The statements inside run as the schema's owner, and see the new schema first.
    private void createSchema(
            ObjectStatement.CreateSchema create, DdlStatementSession session, Runnable adopt) {
        String name = Namespaces.create(create, session);
        if (name == null) {
            return;
        }
        adopt.run();
        Schema schema = session.changes().known();
        NamespaceDescriptor made = Check.present(schema.namespace(name), "it was just created");
        Runnable elements =
                () ->
                        Namespaces.inCreationOrder(create.elements())
                                .forEach(element -> authorized(element, session));
        session.actAs(schema.ownerOf(made.oid()), () -> session.inSchema(name, elements));
    }

    private Databases databases(DdlStatementSession session) {
        return new Databases(
                schemas.env(), meta, sessions, sequences, session, session.processId());
    }

    public static void refuseInBlock(String command, DdlStatementSession session) {
        if (session.isInBlock()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    command + " cannot run inside a transaction block");
        }
    }
}
