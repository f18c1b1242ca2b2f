package io.quorate.sql.access;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a statement that has no plan before it runs, and throws INSUFFICIENT_PRIVILEGE. A kind of statement without a
/// rule here is for superusers only. Queries inside statements are checked by their [RequiredPrivileges].
public final class StatementPrivileges {
    private final Schema schema;
    private final List<String> searchPath;
    private final Principal principal;
    private final NamedObjects named;

    /// @param schema in which the statement will look up its names
    public StatementPrivileges(Schema schema, List<String> searchPath, Principal principal) {
        this.schema = schema;
        this.searchPath = searchPath;
        this.principal = principal;
        named = new NamedObjects(schema, searchPath, principal);
    }

    public void check(Statement statement) {
        if (principal.isSuperuser()) {
            return;
        }
        switch (statement) {
            case TransactionStatement _, Statement.Unsupported _ -> {
                // They concern no object, or are refused anyway.
            }
            case SessionStatement session -> check(session);
            case UtilityStatement utility -> check(utility);
            case RoleStatement role -> check(role);
            case TableStatement table -> {
                check(table);
                Trees.walk(table, this::checkClause);
            }
            case ObjectStatement.CreateSchema create -> createSchema(create);
            case ObjectStatement object -> {
                check(object);
                Trees.walk(object, this::checkClause);
            }
            default -> throw superuserOnly("run this statement");
        }
    }

    private void check(SessionStatement statement) {
        switch (statement) {
            case SessionStatement.Set _,
                    SessionStatement.Reset _,
                    SessionStatement.Show _,
                    SessionStatement.Discard _,
                    SessionStatement.Listen _,
                    SessionStatement.Unlisten _,
                    SessionStatement.Notify _ -> {
                // Open to all. SET ROLE is checked where any setting's value is.
            }
            case SessionStatement.Lock lock ->
                    lock.tables()
                            .forEach(table ->
                                    lock(
                                            named.relation(table.name()),
                                            rightsToLock(lock.mode()),
                                            principal,
                                            new HashSet<>()));
            case SessionStatement.ShowJobs _, SessionStatement.CancelJob _ -> {
                // Checked for each job.
            }
            case SessionStatement.ShowNodes _ -> requireMonitor(principal, "run SHOW NODES");
            case SessionStatement.ShowHealth _ -> requireMonitor(principal, "run SHOW HEALTH");
            // The bounds of regions are values of rows.
            case SessionStatement.ShowRegions show -> {
                QualifiedName table = show.table();
                if (table == null) {
                    throw superuserOnly("list the regions of all tables");
                }
                Relation relation = named.relation(table);
                if (relation != null && !principal.mayRead(relation)) {
                    throw Securable.of(relation).denied();
                }
            }
            default -> throw superuserOnly("run this statement");
        }
    }

    /// Any one of them suffices.
    private static Set<Right> rightsToLock(SessionStatement.LockMode mode) {
        return switch (mode) {
            case ACCESS_SHARE -> Set.of(Right.SELECT);
            case ROW_EXCLUSIVE -> Set.of(Right.INSERT, Right.UPDATE, Right.DELETE, Right.TRUNCATE);
            case ROW_SHARE,
                    SHARE_UPDATE_EXCLUSIVE,
                    SHARE,
                    SHARE_ROW_EXCLUSIVE,
                    EXCLUSIVE,
                    ACCESS_EXCLUSIVE ->
                    Set.of(Right.UPDATE, Right.DELETE, Right.TRUNCATE);
        };
    }

    /// A view is locked with all that it reads, so its owner needs the right on those.
    private void lock(
            @Nullable Relation relation, Set<Right> any, Principal by, Set<Long> seenViews) {
        if (relation != null
                && !by.has(Right.MAINTAIN, Securable.of(relation))
                && any.stream().noneMatch(right -> by.has(right, Securable.of(relation)))) {
            throw Securable.of(relation).denied();
        }
        if (relation instanceof ViewDescriptor view && seenViews.add(view.oid())) {
            Principal reader =
                    RequiredPrivileges.readerOf(view) == RequiredPrivileges.INVOKER
                            ? principal
                            : RequiredPrivileges.ownerOf(view.oid(), principal.schema());
            view.query()
                    .sources()
                    .forEach(source -> lock(schema.relation(source.oid()), any, reader, seenViews));
        }
    }

    private void check(UtilityStatement statement) {
        switch (statement) {
            case UtilityStatement.Copy _,
                    UtilityStatement.AsOf _,
                    UtilityStatement.Explain _,
                    UtilityStatement.Prepare _,
                    UtilityStatement.Execute _,
                    UtilityStatement.Deallocate _,
                    UtilityStatement.DeclareCursor _,
                    UtilityStatement.Fetch _,
                    UtilityStatement.CloseCursor _,
                    UtilityStatement.Do _,
                    UtilityStatement.Call _ -> {
                // They are checked through their plans, or are refused anyway.
            }
            // It skips the tables that are not the role's.
            case UtilityStatement.Vacuum vacuum ->
                    vacuum.targets().forEach(target -> named.relation(target.table()));
            case UtilityStatement.CheckTables check ->
                    check.tables().forEach(table -> requireOwner(ObjectKind.TABLE, table));
            case UtilityStatement.Rebuild rebuild -> reindex(rebuild.command(), rebuild.name());
            case UtilityStatement.Flashback _ -> {
                // Its tables may exist only in the past, so it checks as it goes.
            }
            case UtilityStatement.AlterSystem _ -> throw superuserOnly("run ALTER SYSTEM");
            case UtilityStatement.Checkpoint _ -> {
                if (!principal.hasPrivilegesOf(RoleDirectory.CHECKPOINT)) {
                    throw Principal.refusal(
                            "must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
                }
            }
            case UtilityStatement.AlterNode _, UtilityStatement.DrainNode _ ->
                    throw superuserOnly("run ALTER NODE");
            default -> throw superuserOnly("run this statement");
        }
    }

    private void reindex(String command, QualifiedName name) {
        if (command.equals("reindex table") || command.equals("reindex index")) {
            requireMaintainer(name);
        } else if (!principal.hasPrivilegesOf(RoleDirectory.MAINTAIN)) {
            requireOwner(
                    command.equals("reindex schema") ? ObjectKind.SCHEMA : ObjectKind.DATABASE,
                    name);
        }
    }

    private void requireMaintainer(QualifiedName relation) {
        for (Securable object : objects(ObjectKind.TABLE, relation)) {
            if (!principal.mayMaintain(object)) {
                throw object.notOwned();
            }
        }
    }

    private void check(RoleStatement statement) {
        switch (statement) {
            case RoleStatement.AlterSetting(Name role, Name database, SessionStatement _, int _)
                    when role == null -> {
                if (database == null) {
                    throw superuserOnly("alter settings globally");
                }
                requireOwner(ObjectKind.DATABASE, nameOf(database));
            }
            case RoleStatement.GrantRights grant when !grant.allInSchema() ->
                    grant.objects().forEach(named::relation);
            case RoleStatement.GrantRights grant ->
                    grant.objects()
                            .forEach(each -> principal.requireOnSchema(Right.USAGE, each.last()));
            case RoleStatement.CreateRole _,
                    RoleStatement.AlterRole _,
                    RoleStatement.AlterSetting _,
                    RoleStatement.RenameRole _,
                    RoleStatement.DropRole _,
                    RoleStatement.GrantRoles _,
                    RoleStatement.DefaultPrivileges _,
                    RoleStatement.Owned _ -> {
                // What they may do depends on what they change, so they check as they go.
            }
            default -> throw superuserOnly("run this statement");
        }
    }

    private void check(TableStatement statement) {
        switch (statement) {
            case TableStatement.CreateTable create ->
                    requireCreate(create.persistence(), create.name());
            case TableStatement.CreateTableAs create ->
                    requireCreate(create.persistence(), create.name());
            case TableStatement.CreateIndex create ->
                    requireOwner(ObjectKind.TABLE, create.table())
                            .forEach(this::requireCreateBeside);
            // Each action checks the rest when it is bound.
            case TableStatement.AlterTable alter -> requireOwner(ObjectKind.TABLE, alter.name());
            default -> throw superuserOnly("run this statement");
        }
    }

    private void check(ObjectStatement statement) {
        switch (statement) {
            case ObjectStatement.CreateView create -> {
                String namespace = requireCreate(create.persistence(), create.name());
                if (create.orReplace() && namespace != null) {
                    requireOwner(
                            ObjectKind.VIEW,
                            new QualifiedName(
                                    List.of(namespace, create.name().last()), create.position()));
                }
            }
            case ObjectStatement.CreateSequence create ->
                    requireCreate(create.persistence(), create.name());
            case ObjectStatement.CreateSearchConfiguration create -> requireCreate(create.name());
            case ObjectStatement.AlterSearchMapping alter ->
                    requireOwner(ObjectKind.TEXT_SEARCH_CONFIGURATION, alter.name());
            case ObjectStatement.CreateEnum create -> requireCreate(create.name());
            case ObjectStatement.CreateRange create -> requireCreate(create.name());
            case ObjectStatement.CreateComposite create -> requireCreate(create.name());
            case ObjectStatement.CreateDomain create -> requireCreate(create.name());
            case ObjectStatement.CreateObject create -> requireCreate(create.name());
            case ObjectStatement.RefreshCollation refresh ->
                    requireOwner(ObjectKind.COLLATION, refresh.name());
            case ObjectStatement.RefreshMaterializedView refresh ->
                    requireMaintainer(refresh.name());
            case ObjectStatement.AlterSequence alter ->
                    requireOwner(ObjectKind.SEQUENCE, alter.name());
            case ObjectStatement.AlterComposite alter ->
                    requireOwner(ObjectKind.TYPE, alter.name());
            case ObjectStatement.AddEnumValue add -> requireOwner(ObjectKind.TYPE, add.type());
            case ObjectStatement.RenameEnumValue rename ->
                    requireOwner(ObjectKind.TYPE, rename.type());
            case ObjectStatement.AlterDomain alter -> requireOwner(ObjectKind.DOMAIN, alter.name());
            case ObjectStatement.OnSubscription _ -> {
                // It checks as it goes, as the other statements on a subscription do.
            }
            case ObjectStatement.AlterObject alter
                    when alter.kind() == ObjectKind.SUBSCRIPTION -> {}
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.SUBSCRIPTION -> {}
            case ObjectStatement.CommentOn comment
                    when comment.kind() == ObjectKind.SUBSCRIPTION -> {}
            case ObjectStatement.CreatePublication _, ObjectStatement.AlterPublication _ -> {
                // They check as they go, as the other statements on a publication do.
            }
            case ObjectStatement.AlterObject alter when alter.kind() == ObjectKind.PUBLICATION -> {}
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.PUBLICATION -> {}
            case ObjectStatement.CommentOn comment
                    when comment.kind() == ObjectKind.PUBLICATION -> {}
            case ObjectStatement.AlterObject alter when alter.kind() == ObjectKind.LARGE_OBJECT -> {
                // The owner is checked under the object's lock, also for a comment.
            }
            case ObjectStatement.CommentOn comment
                    when comment.kind() == ObjectKind.LARGE_OBJECT -> {}
            case ObjectStatement.AlterObject alter ->
                    requireOwner(alter.kind(), alter.name())
                            .forEach(object -> alter(object, alter.action()));
            case ObjectStatement.CreateTrigger _, ObjectStatement.RenameTrigger _ -> {
                // They check as they go, as DROP and COMMENT ON do for a trigger.
            }
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.TRIGGER -> {}
            case ObjectStatement.CommentOn comment when comment.kind() == ObjectKind.TRIGGER -> {}
            case ObjectStatement.CreatePolicy create ->
                    requireOwner(ObjectKind.TABLE, create.table());
            case ObjectStatement.AlterPolicy _, ObjectStatement.RenamePolicy _ -> {
                // They check as they go, as DROP and COMMENT ON do for a policy.
            }
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.POLICY -> {}
            case ObjectStatement.CommentOn comment
                    when comment.kind() == ObjectKind.POLICY
                            || comment.kind() == ObjectKind.ROLE -> {}
            case ObjectStatement.CommentOn comment -> requireOwner(comment.kind(), comment.name());
            case ObjectStatement.Drop drop ->
                    drop.names().forEach(name -> objects(drop.kind(), name).forEach(this::drop));
            case ObjectStatement.InvalidateConstraints _ ->
                    throw Principal.refusal("permission denied for table pg_constraint");
            case ObjectStatement.Truncate truncate -> truncate(truncate);
            case ObjectStatement.OnRoutines _, ObjectStatement.OnOperators _ -> {
                // Overloads are resolved as it runs, so it checks as it goes.
            }
            case ObjectStatement.CreateDatabase create -> createDatabase(create);
            case ObjectStatement.AlterDatabase alter ->
                    requireOwner(ObjectKind.DATABASE, nameOf(alter.name()));
            case ObjectStatement.DropDatabase drop ->
                    requireOwner(ObjectKind.DATABASE, nameOf(drop.name()));
            case ObjectStatement.Tuning tuning -> {
                if (tuning.table() != null) {
                    requireMaintainer(tuning.table());
                }
            }
            case ObjectStatement.CreateExtension _, ObjectStatement.UpdateExtension _ -> {
                // The control file of each version decides.
            }
            case ObjectStatement.RegisterExtension _ ->
                    throw superuserOnly("register or unregister an extension");
            default -> throw superuserOnly("run this statement");
        }
    }

    /// Checks the rights on the other objects that a definition refers to.
    private void checkClause(Node node) {
        switch (node) {
            case TableExpression.TableReference table -> named.relation(table.name());
            case TypeName written -> {
                TypeDescriptor type = named.type(written.name());
                if (type != null) {
                    principal.require(Right.USAGE, Securable.of(type));
                }
            }
            case TableStatement.Like like -> {
                Relation source = named.relation(like.table());
                if (source != null && !(source instanceof SystemView)) {
                    principal.require(Right.SELECT, Securable.of(source));
                }
            }
            case Constraint.ForeignKey key -> references(key);
            case TableStatement.PartitionOf partition ->
                    requireOwner(ObjectKind.TABLE, partition.parent());
            case TableStatement.CreateTable create ->
                    create.inherits().forEach(parent -> requireOwner(ObjectKind.TABLE, parent));
            case Constraint.SequenceOption.OwnedBy(QualifiedName column, int _)
                    when column != null ->
                    NamedObjects.parent(column)
                            .ifPresent(table -> requireOwner(ObjectKind.TABLE, table));
            case Constraint.SequenceOption.SequenceName sequence
                    when NamedObjects.qualifier(sequence.name()) != null ->
                    requireCreate(sequence.name());
            default -> {
                // It names no object.
            }
        }
    }

    /// Checks that the role may refer to the columns that a foreign key names.
    private void references(Constraint.ForeignKey key) {
        Relation referenced = named.relation(key.table());
        if (referenced == null) {
            return;
        }
        Securable object = Securable.of(referenced);
        List<Integer> columns =
                key.referenced().isEmpty() && referenced instanceof TableDescriptor table
                        ? table.primaryKeyColumnIds()
                        : key.referenced().stream()
                                .map(column -> Acls.column(referenced, column.text()))
                                .toList();
        if (!principal.hasOnAnyColumn(Right.REFERENCES, object)
                || !columns.stream()
                        .allMatch(column ->
                                principal.hasOnColumn(Right.REFERENCES, object, column))) {
            throw object.denied();
        }
    }

    /// What an action takes beyond owning the object.
    public void alter(Securable object, AlterAction.Common action) {
        switch (action) {
            case AlterAction.RenameTo _ -> requireCreateBeside(object);
            case AlterAction.SetSchema set ->
                    principal.requireOnSchema(Right.CREATE, set.schema().text());
            case AlterAction.OwnerTo change ->
                    changeOwner(object, RoleDirectory.resolve(change.owner(), schema, principal));
        }
    }

    /// An object may go only to a role that the present one can act as, and only where it could have been created.
    public void changeOwner(Securable object, RoleDescriptor owner) {
        if (principal.isSuperuser() || Acls.owner(schema, object.oid()) == owner.oid()) {
            return;
        }
        principal.requireMemberOf(owner);
        switch (object.kind()) {
            case DATABASE -> requireCreateDatabase("change owner of database");
            case SCHEMA -> principal.require(Right.CREATE, database());
            case LARGE_OBJECT -> throw Check.unreachable("the catalog has no large objects");
            case TABLE, SEQUENCE, TYPE, FUNCTION ->
                    Principal.of(principal.schema(), owner.oid())
                            .requireOnSchema(Right.CREATE, object.namespace());
        }
    }

    private void requireCreateBeside(Securable object) {
        switch (object.kind()) {
            case DATABASE -> requireCreateDatabase("rename database");
            case SCHEMA -> principal.require(Right.CREATE, database());
            case LARGE_OBJECT -> throw Check.unreachable("the catalog has no large objects");
            case TABLE, SEQUENCE, TYPE, FUNCTION ->
                    principal.requireOnSchema(Right.CREATE, object.namespace());
        }
    }

    /// The owner of a schema may drop what is in it.
    public void drop(Securable object) {
        NamespaceDescriptor namespace = schema.namespace(object.namespace());
        if (namespace == null || !principal.owns(Securable.of(namespace))) {
            principal.requireOwner(object);
        }
    }

    private void truncate(ObjectStatement.Truncate statement) {
        Deque<Relation> open = new ArrayDeque<>();
        statement.tables().stream()
                .map(table -> named.relation(table.name()))
                .filter(Objects::nonNull)
                .forEach(open::add);
        Set<Long> seen = new HashSet<>();
        while (!open.isEmpty()) {
            Relation relation = open.remove();
            if (!seen.add(relation.oid())) {
                continue;
            }
            principal.require(Right.TRUNCATE, Securable.of(relation));
            TableDescriptor table = schema.table(relation.oid());
            if (table != null && statement.cascade()) {
                for (TableDescriptor each : Hierarchy.tree(table, schema)) {
                    Stream.concat(
                                    Hierarchy.ownReferencesTo(each, schema).stream(),
                                    Hierarchy.referencesAbove(each, schema).stream())
                            .forEach(reference -> open.add(reference.table()));
                }
            }
            if (table != null && statement.restartIdentity()) {
                schema.sequencesOf(table.oid())
                        .forEach(sequence -> principal.requireOwner(Securable.of(sequence)));
            }
        }
    }

    /// The statements inside are checked as they run.
    private void createSchema(ObjectStatement.CreateSchema create) {
        principal.require(Right.CREATE, database());
        Name owner = create.authorization();
        if (owner != null) {
            principal.requireMemberOf(RoleDirectory.resolve(owner, schema, principal));
        }
    }

    private void createDatabase(ObjectStatement.CreateDatabase create) {
        requireCreateDatabase("create database");
        String template = DatabaseDescriptor.DEFAULT_TEMPLATE;
        for (Option option : create.options()) {
            if (option.name().equals("owner") && option.value() != null) {
                principal.requireMemberOf(
                        RoleDirectory.resolve(
                                new Name(option.text(), option.position()), schema, principal));
            } else if (option.name().equals("template") && option.value() != null) {
                template = option.text();
            }
        }
        requireCopy(template);
    }

    private void requireCopy(String name) {
        DatabaseDescriptor template = schema.catalog().database(name);
        if (template != null && !template.isTemplate() && !principal.owns(Securable.of(template))) {
            throw Principal.refusal("permission denied to copy database \"" + name + "\"");
        }
    }

    private void requireCreateDatabase(String action) {
        if (!principal.has(Attribute.CREATEDB)) {
            throw Principal.refusal("permission denied to " + action);
        }
    }

    /// Returns the schema that the object goes to; null if there is none.
    public @Nullable String requireCreate(Persistence persistence, QualifiedName name) {
        String written = NamedObjects.qualifier(name);
        if (persistence != Persistence.TEMPORARY
                && (written == null || !Schema.isTemporary(written))) {
            return requireCreate(name);
        }
        if (!principal.has(Right.TEMPORARY, database())) {
            throw Principal.refusal(
                    "permission denied to create temporary tables in database \""
                            + database().name()
                            + "\"");
        }
        return Schema.TEMPORARY;
    }

    private @Nullable String requireCreate(QualifiedName name) {
        String namespace = NamedObjects.qualifier(name);
        if (namespace == null) {
            namespace =
                    searchPath.stream()
                            .filter(each -> !Schema.isTemporary(each))
                            .findFirst()
                            .orElse(null);
        }
        if (namespace != null && schema.hasNamespace(namespace)) {
            principal.requireOnSchema(Right.CREATE, namespace);
        }
        return namespace;
    }

    public List<Securable> requireOwner(ObjectKind kind, QualifiedName name) {
        List<Securable> objects = objects(kind, name);
        objects.forEach(principal::requireOwner);
        return objects;
    }

    private List<Securable> objects(ObjectKind kind, QualifiedName name) {
        List<Securable> objects = named.of(kind, name);
        if (objects == null) {
            throw superuserOnly("change an object of the kind " + kind.sql());
        }
        return objects;
    }

    private Securable database() {
        return Securable.of(schema.database());
    }

    private static QualifiedName nameOf(Name name) {
        return new QualifiedName(List.of(name.text()), name.position());
    }

    private static void requireMonitor(Principal principal, String action) {
        if (!principal.hasPrivilegesOf(RoleDirectory.MONITOR)) {
            throw superuserOnly(action).withHint("Members of pg_monitor may, too.");
        }
    }

    private static QuorateException superuserOnly(String action) {
        return Principal.refusal("must be superuser to " + action);
    }
}
