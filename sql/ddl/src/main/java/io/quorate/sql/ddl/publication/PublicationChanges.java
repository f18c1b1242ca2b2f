package io.quorate.sql.ddl.publication;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.catalog.Publication.Member;
import io.quorate.sql.catalog.Publication.SchemaMember;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.AlterPublication;
import io.quorate.sql.parse.ast.ObjectStatement.CreatePublication;
import io.quorate.sql.parse.ast.ObjectStatement.PublishedObjects;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// CREATE, ALTER and DROP PUBLICATION. They check privileges as they go.
public record PublicationChanges(DdlSession session) {
    /// Every writer of a database looks at each.
    private static final int PUBLICATIONS_MAX = 256;

    public void create(CreatePublication create) {
        Principal principal = session.principal();
        principal.require(Right.CREATE, Securable.of(schema().database()));
        if (create.isForAllTables()) {
            requireSuperuser("create FOR ALL TABLES publication");
        } else if (namesSchemas(create.objects())) {
            requireSuperuser("create FOR TABLES IN SCHEMA publication");
        }
        refuseTaken(create.name().text());
        if (replication().publications().size() >= PUBLICATIONS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "a database can have at most " + PUBLICATIONS_MAX + " publications");
        }
        Publication empty =
                new Publication(
                        session.newId(),
                        create.name().text(),
                        principal.oid(),
                        create.isForAllTables(),
                        List.of(Action.values()),
                        false,
                        false,
                        List.of(),
                        List.of(),
                        List.of());
        put(added(withOptions(empty, create.options()), create.objects()));
    }

    public void alter(AlterPublication alter) {
        Publication publication = owned(alter.name().text());
        if (!alter.options().isEmpty()) {
            put(withOptions(publication, alter.options()));
            return;
        }
        PublishedObjects objects = alter.objects();
        if (namesSchemas(objects) && !alter.verb().equals("drop")) {
            requireSuperuser("add or set schemas");
        }
        if (publication.isForAllTables()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "publication \""
                                    + publication.name()
                                    + "\" is defined as FOR ALL TABLES")
                    .withDetail(
                            (namesSchemas(objects) ? "Schemas" : "Tables")
                                    + " cannot be added to or dropped from FOR ALL TABLES publications.");
        }
        put(
                switch (alter.verb()) {
                    case "add" -> added(publication, objects);
                    case "set" -> added(publication.withMembers(List.of(), List.of()), objects);
                    default -> dropped(publication, objects);
                });
    }

    /// RENAME TO and OWNER TO.
    public void alter(ObjectStatement.AlterObject alter) {
        Publication publication = owned(alter.name().last());
        if (alter.action() instanceof AlterAction.RenameTo rename) {
            refuseTaken(rename.name().text());
            session.principal().require(Right.CREATE, Securable.of(schema().database()));
            put(publication.withName(rename.name().text()));
        } else if (alter.action() instanceof AlterAction.OwnerTo change) {
            RoleDescriptor owner =
                    RoleDirectory.resolve(change.owner(), schema(), session.principal());
            new StatementPrivileges(schema(), session.searchPath(), session.principal())
                    .changeOwner(Securable.of(publication, schema()), owner);
            Ownership.change(publication.oid(), change.owner(), session);
        } else {
            throw Check.unreachable("the parser knows no other action");
        }
    }

    public void drop(ObjectStatement.Drop drop) {
        for (QualifiedName written : drop.names()) {
            String name = String.join(".", written.parts());
            if (drop.ifExists() && replication().publication(name) == null) {
                session.notice("00000", "publication \"" + name + "\" does not exist, skipping");
                continue;
            }
            Publication publication = owned(name);
            session.changes()
                    .comment(
                            new CommentTarget(CommentTarget.PUBLICATION, publication.oid(), 0),
                            null);
            session.changes().put(replication().without(publication));
        }
    }

    /// Throws unless there is one of that name, which the session's role owns.
    public Publication owned(String name) {
        Publication publication = replication().require(name);
        if (!session.principal().hasPrivilegesOf(publication.owner())) {
            throw Principal.refusal("must be owner of publication " + name);
        }
        return publication;
    }

    private Publication added(Publication publication, PublishedObjects objects) {
        List<Member> tables = new ArrayList<>(publication.tables());
        for (Member member : new PublishedTables(session).resolve(objects.tables(), publication)) {
            if (publication.member(member.relationOid()) != null) {
                throw alreadyMember("relation", tableOf(member).name(), publication);
            }
            tables.add(member);
        }
        List<SchemaMember> schemas = new ArrayList<>(publication.schemas());
        for (NamespaceDescriptor namespace : namespaces(objects)) {
            if (schemas.stream().anyMatch(each -> each.namespace() == namespace.oid())) {
                throw alreadyMember("schema", namespace.name(), publication);
            }
            schemas.add(new SchemaMember(session.newId(), namespace.oid()));
        }
        return publication.withMembers(tables, schemas);
    }

    private Publication dropped(Publication publication, PublishedObjects objects) {
        List<Member> tables = new ArrayList<>(publication.tables());
        for (ObjectStatement.PublishedTable written : objects.tables()) {
            if (written.where() != null || !written.columns().isEmpty()) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        written.where() != null
                                ? "cannot use a WHERE clause when removing a table from a publication"
                                : "column list must not be specified in ALTER PUBLICATION ... DROP");
            }
            for (TableDescriptor table : new PublishedTables(session).named(written.table())) {
                Member member = publication.member(table.oid());
                if (member == null) {
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "relation \"" + table.name() + "\" is not part of the publication");
                }
                tables.remove(member);
            }
        }
        List<SchemaMember> schemas = new ArrayList<>(publication.schemas());
        for (NamespaceDescriptor namespace : namespaces(objects)) {
            if (!schemas.removeIf(each -> each.namespace() == namespace.oid())) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "tables from schema \""
                                + namespace.name()
                                + "\" are not part of the publication");
            }
        }
        return publication.withMembers(tables, schemas);
    }

    private static boolean namesSchemas(PublishedObjects objects) {
        return objects.hasCurrentSchema() || !objects.schemas().isEmpty();
    }

    private List<NamespaceDescriptor> namespaces(PublishedObjects objects) {
        Set<String> names = new LinkedHashSet<>();
        objects.schemas().forEach(name -> names.add(name.text()));
        if (objects.hasCurrentSchema()) {
            names.add(session.creationSchema());
        }
        List<NamespaceDescriptor> found = new ArrayList<>();
        for (String name : names) {
            DdlErrors.requireSchema(name, schema(), 0);
            NamespaceDescriptor namespace = schema().namespace(name);
            if (namespace == null || Schema.isTemporary(name)) {
                throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "cannot add schema \"" + name + "\" to publication")
                        .withDetail(
                                namespace == null
                                        ? "This operation is not supported for system schemas."
                                        : "Temporary schemas cannot be replicated.");
            }
            found.add(namespace);
        }
        return found;
    }

    private static Publication withOptions(Publication publication, List<Option> options) {
        List<Action> actions = publication.actions();
        boolean isViaRoot = publication.isViaRoot();
        boolean includesGenerated = publication.includesGenerated();
        Set<String> seen = new HashSet<>();
        for (Option option : options) {
            if (!seen.add(option.name())) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
            switch (option.name()) {
                case "publish" ->
                        actions =
                                option.text().isBlank()
                                        ? List.of()
                                        : Stream.of(option.text().split(",", -1))
                                                .map(PublicationChanges::action)
                                                .toList();
                case "publish_via_partition_root" -> isViaRoot = option.flag();
                case "publish_generated_columns" -> includesGenerated = includesGenerated(option);
                default ->
                        throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                "unrecognized publication parameter: \"" + option.name() + "\"");
            }
        }
        return publication.withOptions(actions, isViaRoot).withGenerated(includesGenerated);
    }

    private static boolean includesGenerated(Option option) {
        return switch (option.text().toLowerCase(Locale.ROOT)) {
            case "stored" -> true;
            case "none" -> false;
            default ->
                    throw new QuorateException(
                                    ErrorCode.SYNTAX_ERROR,
                                    "invalid value for publication parameter \"%s\": \"%s\""
                                            .formatted(option.name(), option.text()))
                            .withDetail("Valid values are \"none\" and \"stored\".");
        };
    }

    private static Action action(String word) {
        for (Action action : Action.values()) {
            if (action.name().equalsIgnoreCase(word.strip())) {
                return action;
            }
        }
        throw new QuorateException(
                ErrorCode.SYNTAX_ERROR,
                "unrecognized value for publication option \"publish\": \"" + word.strip() + "\"");
    }

    private void put(Publication publication) {
        for (Member member : publication.tables()) {
            TableDescriptor table = tableOf(member);
            boolean hasList = !member.columnIds().isEmpty();
            if (!publication.canTarget(table) && (hasList || member.expressionSql() != null)) {
                throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "cannot use %s for relation \"%s\""
                                        .formatted(
                                                hasList
                                                        ? "column list"
                                                        : "publication WHERE clause",
                                                table.name()))
                        .withDetail(
                                "It cannot be used for a partitioned table when publish_via_partition_root is false.");
            }
            if (hasList && !publication.schemas().isEmpty()) {
                throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "cannot use column list for relation \"%s.%s\" in publication \"%s\""
                                        .formatted(
                                                table.schema(), table.name(), publication.name()))
                        .withDetail(
                                "Column lists cannot be specified in publications containing FOR TABLES IN SCHEMA elements.");
            }
        }
        session.changes().put(replication().with(publication));
    }

    private TableDescriptor tableOf(Member member) {
        return Check.present(
                schema().table(member.relationOid()), "a dropped table leaves its publications");
    }

    private static QuorateException alreadyMember(
            String noun, String name, Publication publication) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT,
                "%s \"%s\" is already member of publication \"%s\""
                        .formatted(noun, name, publication.name()));
    }

    private void refuseTaken(String name) {
        if (replication().publication(name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "publication \"" + name + "\" already exists");
        }
    }

    private void requireSuperuser(String action) {
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal("must be superuser to " + action);
        }
    }

    private Replication replication() {
        return schema().replication();
    }

    private Schema schema() {
        return session.changes().known();
    }
}
