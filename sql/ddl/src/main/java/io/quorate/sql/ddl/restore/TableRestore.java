package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.PartitionIndex;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.backfill.StoredOids;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Adds tables of a [RestoreSource] to the session's database, with their indexes, constraints, triggers, policies,
/// sequences, privileges and comments, and with the [Prerequisites] that are missing there.
public final class TableRestore {
    /// The order in which prerequisites are announced. Other kinds come first.
    private static final List<CatalogKind> NOTICE_ORDER =
            List.of(CatalogKind.TYPE, CatalogKind.ROUTINE, CatalogKind.SEQUENCE);

    private final RestoreSource source;
    private final ClusterMeta meta;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Schema past;
    private final Schema live;
    private final RestoredRoles roles;
    private final RestoredNames names;

    /// By old oid.
    private final Map<Long, Member> members = new LinkedHashMap<>();

    /// Gives the restored tables their rows.
    public interface Rows {
        /// Returns `restored` with the storage that has the rows of `old`.
        TableDescriptor place(TableDescriptor old, TableDescriptor restored);

        /// Follows the last table.
        default void finish() {}
    }

    /// A table that was asked for, and the name that it gets.
    ///
    /// @param newSchema null to leave it, and the tables below it, in their schemas
    public record Root(TableDescriptor table, @Nullable String newSchema, String newName) {
        String schemaOf(String old) {
            return newSchema == null ? old : newSchema;
        }
    }

    private record Member(TableDescriptor table, Root root) {}

    public TableRestore(RestoreSource source, ClusterMeta meta, DdlSession session) {
        this.source = source;
        this.meta = meta;
        this.session = session;
        changes = session.changes();
        past = source.schema();
        live = changes.known();
        roles = new RestoredRoles(source, session);
        names = new RestoredNames(live);
    }

    /// Adds a table, and those of the tables below it that are wanted.
    public TableRestore add(Root root, LongPredicate isWanted) {
        if (root.newSchema() != null && live.namespace(root.newSchema()) == null) {
            throw DdlErrors.missingSchema(root.newSchema());
        }
        if (root.newSchema() != null && Schema.isTemporary(root.newSchema())) {
            throw DdlErrors.unsupported("restoring into a temporary schema", 0);
        }
        members.put(root.table().oid(), new Member(root.table(), root));
        for (TableDescriptor table : Hierarchy.tree(root.table(), past)) {
            if (isWanted.test(table.oid())) {
                members.putIfAbsent(table.oid(), new Member(table, root));
            }
        }
        return this;
    }

    /// @param keepsIds whether the objects get their old oids again, which nothing live may have
    public void run(boolean keepsIds, Rows rows) {
        RestoredForeignKeys foreignKeys =
                new RestoredForeignKeys(source, members.keySet(), session);
        SchemaObjects own = SchemaObjects.NONE;
        for (Member member : members.values()) {
            TableDescriptor table = detached(RestoreSource.restorable(member.table(), session));
            if (new Counterparts(source, live).of(member.root().table())
                    instanceof TableDescriptor) {
                table = isolated(table);
            }
            own = own.with(foreignKeys.resolve(roles.withPolicyRoles(table)));
            for (SequenceDescriptor sequence : past.sequencesOf(table.oid())) {
                if (!keepsIds || live.sequence(sequence.oid()) == null) {
                    own = own.with(sequence);
                }
            }
        }
        Prerequisites prerequisites = new Prerequisites(source, own, session);
        SchemaObjects all = own.and(prerequisites.missing());
        securablesOf(all).forEach(this::requireOwner);
        warnOfSequences(own);
        Renumbering numbers =
                new Renumbering(past, keepsIds ? List.of() : all.all(), meta::allocateIds);
        prerequisites.redirect(numbers);
        List<RightsDescriptor> rights = rightsOf(own, prerequisites.missing(), numbers);

        Map<Long, TableDescriptor> tables = named(own, numbers);
        putPrerequisites(prerequisites.missing(), numbers);
        for (TableDescriptor old : own.tables().values()) {
            TableDescriptor table = Check.present(tables.get(old.oid()), "each has a name");
            tables.put(old.oid(), rows.place(old, foreignKeys.connect(old, table)));
        }
        rows.finish();
        foreignKeys.blockTargets();
        tables.values().forEach(changes::put);
        own.sequences().values().forEach(sequence -> putOwned(sequence, tables, numbers));
        if (keepsIds) {
            tables.values().forEach(this::reclaimSequences);
        }
        rights.stream()
                .filter(each -> each.owner() != RoleDirectory.SUPERUSER || each.grants() != null)
                .forEach(changes::put);
        putComments(all, numbers);
        own.tables()
                .values()
                .forEach(old -> RestoredReplication.follow(old, past, numbers, session));
        if (!keepsIds) {
            translateOids(own, numbers);
        }
        foreignKeys.validate(own.tables().values(), numbers);
        own.tables().values().forEach(new StaleIndexes(past, numbers, meta, session)::rebuildIn);
    }

    /// A copy beside a live original must neither follow the application's writes, nor block or repeat them. So it loses
    /// its foreign keys to live tables, and its triggers are disabled.
    private TableDescriptor isolated(TableDescriptor table) {
        List<ForeignKeyDescriptor> keys = new ArrayList<>();
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (members.containsKey(key.referencedTable())) {
                keys.add(key);
            } else if (table.inheritance().originOf(key.oid()) == 0) {
                session.notice(
                        "00000",
                        "the copy of table \"%s\" has no foreign key \"%s\""
                                .formatted(table.name(), key.name()));
            }
        }
        List<TriggerDescriptor> triggers = new ArrayList<>();
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.state() != TriggerDescriptor.State.DISABLED && !trigger.isClone()) {
                session.notice(
                        "00000",
                        "trigger \"%s\" is disabled in the copy of table \"%s\""
                                .formatted(trigger.name(), table.name()));
            }
            triggers.add(trigger.withState(TriggerDescriptor.State.DISABLED));
        }
        return table.withForeignKeys(keys).change().triggers(triggers).build();
    }

    private void warnOfSequences(SchemaObjects own) {
        Map<Long, String> behind = new TreeMap<>();
        for (TableDescriptor table : own.tables().values()) {
            behind.putAll(
                    RestoredSequences.behind(table, own.sequences().keySet(), source, session));
        }
        behind.values().forEach(name -> RestoredSequences.warn(name, session));
    }

    /// Makes `reg…` values name the live counterparts of their objects, or else the restored objects.
    private void translateOids(SchemaObjects own, Renumbering numbers) {
        Counterparts counterparts = new Counterparts(source, changes.known());
        StoredOids oids =
                new StoredOids(
                        oid -> {
                            if (past.role(oid) != null) {
                                return roles.find(oid);
                            }
                            Long found = counterparts.oidOf(oid);
                            return found == null && numbers.has(oid)
                                    ? (Long) numbers.id(oid)
                                    : found;
                        },
                        session);
        own.tables().keySet().forEach(old -> oids.translateIn(numbers.id(old)));
    }

    /// The owners and grants of the restored objects. Those of a table that still exists count only if they are unchanged:
    /// its copy must not show rows to a role that has lost its access to them.
    private List<RightsDescriptor> rightsOf(
            SchemaObjects own, SchemaObjects prerequisites, Renumbering numbers) {
        boolean isPrivate =
                source.isOwnPast() && members.keySet().stream().anyMatch(this::hasOtherAccessNow);
        if (isPrivate) {
            session.warn(
                    "01000",
                    "the owner, privileges or policies have changed since, so the copy belongs to the current role and has no grants");
        }
        List<RightsDescriptor> rights = new ArrayList<>();
        for (Securable object : securablesOf(own)) {
            long oid = numbers.id(object.oid());
            rights.add(
                    isPrivate
                            ? new RightsDescriptor(oid, session.principal().oid(), null)
                            : roles.rightsOf(object.oid(), oid));
        }
        securablesOf(prerequisites)
                .forEach(each -> rights.add(roles.rightsOf(each.oid(), numbers.id(each.oid()))));
        return rights;
    }

    private boolean hasOtherAccessNow(long table) {
        TableDescriptor old = Check.present(past.table(table), "it is restored");
        TableDescriptor now = live.table(table);
        return now != null
                && !(Acls.owner(past, table) == Acls.owner(live, table)
                        && Acls.grants(past, Securable.of(old))
                                .equals(Acls.grants(live, Securable.of(now)))
                        && old.rowSecurity().equals(now.rowSecurity()));
    }

    /// Cuts the ties to parents that are not restored, as DETACH PARTITION and NO INHERIT do.
    private TableDescriptor detached(TableDescriptor table) {
        Inheritance old = table.inheritance();
        List<TableDescriptor> parents = new ArrayList<>();
        for (TableDescriptor parent : Hierarchy.parents(table, past)) {
            if (members.containsKey(parent.oid())) {
                parents.add(parent);
            } else {
                session.notice(
                        "00000",
                        "table \"%s\" is restored without its parent \"%s\""
                                .formatted(table.name(), parent.name()));
            }
        }
        Inheritance rest =
                old.withParents(
                        parents.stream().map(TableDescriptor::oid).toList(),
                        parents.isEmpty() ? null : old.bound());
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (parents.stream().allMatch(parent -> parent.column(column.name()) == null)) {
                rest = rest.withColumn(column.id(), false);
            }
        }
        for (Inheritance.Link link : old.links()) {
            if (parents.stream().noneMatch(parent -> handsDown(parent, link, table))) {
                rest = rest.withLink(link.oid(), 0);
            }
        }
        return table.change()
                .inheritance(rest)
                .triggers(table.triggers().stream().filter(this::isOfMember).toList())
                .build();
    }

    private static boolean handsDown(
            TableDescriptor parent, Inheritance.Link link, TableDescriptor child) {
        IndexDescriptor index = parent.index(link.origin());
        return (index != null && index.isValid())
                || parent.foreignKeys().stream().anyMatch(key -> key.oid() == link.origin())
                || child.checks().stream()
                        .anyMatch(check ->
                                check.oid() == link.oid() && parent.hasConstraint(check.name()));
    }

    /// False for the clone of a trigger whose table is not restored.
    private boolean isOfMember(TriggerDescriptor trigger) {
        if (!trigger.isClone()) {
            return true;
        }
        TableDescriptor parent = past.tableWithPart(trigger.origin());
        return parent != null
                && members.containsKey(parent.oid())
                && parent.triggers().stream()
                        .anyMatch(each -> each.oid() == trigger.origin() && isOfMember(each));
    }

    private List<Securable> securablesOf(SchemaObjects objects) {
        return Securable.withPartitions(
                objects.all().stream()
                        .sorted(Comparator.comparing(each -> !(each instanceof TableDescriptor))),
                past);
    }

    /// By the owner that the object had.
    private void requireOwner(Securable object) {
        Principal principal = session.principal();
        long owner = Acls.owner(past, object.oid());
        if (!principal.isSuperuser() && !(source.isOwnPast() && principal.hasPrivilegesOf(owner))) {
            throw Principal.refusal("must be owner of " + object.noun() + " " + object.name());
        }
    }

    /// The renumbered tables by their old oid. Those that were asked for get their names first.
    private Map<Long, TableDescriptor> named(SchemaObjects own, Renumbering numbers) {
        for (Member member : members.values()) {
            Root root = member.root();
            if (root.table().oid() == member.table().oid()) {
                names.require(root.schemaOf(root.table().schema()), root.newName());
            }
        }
        Map<Long, TableDescriptor> tables = new TreeMap<>();
        for (TableDescriptor old : own.tables().values()) {
            Root root = Check.present(members.get(old.oid()), "it was added").root();
            String schema = open(root.schemaOf(old.schema()));
            String name =
                    root.table().oid() == old.oid()
                            ? root.newName()
                            : names.choose(schema, old.name(), root.table().name(), root.newName());
            TableDescriptor table =
                    old.renumbered(numbers).change().schema(schema).name(name).build();
            Partitioning parts = table.partitioning();
            if (parts != null) {
                table = table.withPartitioning(parts.mapPartitions(part -> named(part, root)));
            }
            UnaryOperator<IndexDescriptor> rename =
                    index ->
                            index.columnIds().isEmpty()
                                    ? index
                                    : index.withName(
                                            names.choose(schema, index.name(), old.name(), name));
            tables.put(
                    old.oid(),
                    table.change()
                            .primary(rename.apply(table.primary()))
                            .secondary(table.secondary().stream().map(rename).toList())
                            .build());
        }
        return tables;
    }

    /// A partition that shares its table's storage.
    private Partitioning.Partition named(Partitioning.Partition part, Root root) {
        String schema = open(root.schemaOf(part.schema()));
        String name = names.choose(schema, part.name(), root.table().name(), root.newName());
        List<PartitionIndex> indexes = new ArrayList<>(part.indexes());
        indexes.replaceAll(index ->
                index instanceof PartitionIndex.Inherited(long parent, long oid, String old)
                        ? new PartitionIndex.Inherited(
                                parent, oid, names.choose(schema, old, part.name(), name))
                        : index);
        return part.withName(schema, name).withIndexes(indexes);
    }

    private void putPrerequisites(SchemaObjects missing, Renumbering numbers) {
        for (CatalogObject object :
                missing.all().stream()
                        .sorted(
                                Comparator.comparingInt(
                                        each -> NOTICE_ORDER.indexOf(each.catalogKind())))
                        .toList()) {
            announce(Securable.of(object, past));
            if (object instanceof TypeDescriptor || object instanceof SequenceDescriptor) {
                names.require(object.schemaIn(past), object.name());
            }
            if (object instanceof SequenceDescriptor sequence) {
                RestoredSequences.put(
                        sequence.renumbered(numbers), source.positionOf(sequence), session);
            } else {
                changes.put(object.renumbered(numbers));
            }
        }
    }

    private void announce(Securable object) {
        open(object.namespace());
        session.notice(
                "00000", "%s \"%s\" is restored too".formatted(object.noun(), object.name()));
    }

    /// Makes sure that the session may create objects in a schema, and restores the schema if it is gone.
    private String open(String schema) {
        Principal principal = session.principal();
        if (live.namespace(schema) != null) {
            principal.requireOnSchema(RightsDescriptor.Right.CREATE, schema);
        } else if (changes.known().namespace(schema) == null) {
            NamespaceDescriptor old = Check.present(past.namespace(schema), "it had the object");
            principal.require(RightsDescriptor.Right.CREATE, Securable.of(live.database()));
            requireOwner(Securable.of(old));
            long oid = session.newId();
            changes.put(new NamespaceDescriptor(oid, schema));
            changes.put(roles.rightsOf(old.oid(), oid));
            session.notice("00000", "schema \"" + schema + "\" is restored too");
        }
        return schema;
    }

    /// @param tables the restored ones, by their old oid
    private void putOwned(
            SequenceDescriptor old, Map<Long, TableDescriptor> tables, Renumbering numbers) {
        TableDescriptor table = Check.present(tables.get(old.ownerTable()), "it has an owner");
        String oldTable = Check.present(past.table(old.ownerTable()), "it had an owner").name();
        RestoredSequences.put(
                old.renumbered(numbers)
                        .withSchema(table.schema())
                        .withName(names.choose(table.schema(), old.name(), oldTable, table.name())),
                source.positionOf(old),
                session);
    }

    /// An identity column owns its sequence again, if another table has brought that back meanwhile.
    private void reclaimSequences(TableDescriptor table) {
        for (SequenceDescriptor old : past.sequencesOf(table.oid())) {
            SequenceDescriptor now = live.sequence(old.oid());
            if (now != null && now.ownerTable() == 0 && old.isIdentityOf(table)) {
                changes.put(now.withOwner(table.oid(), old.ownerColumn()));
            }
        }
    }

    private void putComments(SchemaObjects all, Renumbering numbers) {
        past.comments()
                .forEach((target, text) -> {
                    if (!target.isShared()
                            && !target.isInDatabaseDescriptor()
                            && target.classOid() != CommentTarget.NAMESPACE
                            && all.has(target)) {
                        changes.comment(target.renumbered(numbers), text);
                    }
                });
    }
}
