package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.dependency.SystemRelationUses;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.backfill.StoredOids;
import io.quorate.sql.ddl.recompute.Recomputation;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.recompute.StoredStems;
import io.quorate.sql.ddl.resolve.LaterNames;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.restore.RestoreSet.Member;
import io.quorate.sql.restore.RestoreSet.Root;
import io.quorate.sql.upgrade.RestoreUpgrade;
import io.quorate.sql.upgrade.SharedPartitions;
import io.quorate.sql.upgrade.TextBodies;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Adds a [RestoreSet] to the session's database, with privileges and comments, and with the [Prerequisites] that are
/// missing there. Tables bring their indexes, constraints, triggers, policies and sequences.
public final class ObjectRestore {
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

    private final RestoredSchemas schemas;
    private final RestoreSet set;

    /// Gives the restored tables their rows.
    public interface Rows {
        /// Returns `restored` with the storage that has the rows of `old`.
        TableDescriptor place(TableDescriptor old, TableDescriptor restored);

        /// Writes the rows, once the catalog has the tables and so tells their placement rules.
        default void finish() {}
    }

    public ObjectRestore(
            RestoreSource source, RestoreSet set, ClusterMeta meta, DdlSession session) {
        this.source = source;
        this.set = set;
        this.meta = meta;
        this.session = session;
        changes = session.changes();
        past = source.schema();
        live = changes.known();
        roles = new RestoredRoles(source, session);
        names = new RestoredNames(live);
        schemas = new RestoredSchemas(past, live, roles, session);
    }

    /// @param keepsIds whether the objects get their old oids again, which nothing live may have
    public void run(boolean keepsIds, Rows rows) {
        RestoredLocale locale =
                new RestoredLocale(past.database().locale(), live.database().locale());
        locale.requireSameLocale();
        // A copy must not show rows to a role that has lost its access to them. A whole schema is
        // closed instead of its objects, since views and functions must keep their owners.
        boolean isPrivate =
                !keepsIds
                        && roles.warnIfAccessChanged(
                                Stream.concat(set.objects().stream(), set.sourceSchemas()));
        Map<Long, Long> schemaOids = schemas.put(set, keepsIds, isPrivate);
        RestoredForeignKeys foreignKeys =
                new RestoredForeignKeys(source, set.members().keySet(), session);
        SchemaObjects own = tablesAndSequences(keepsIds, foreignKeys);
        List<CatalogObject> others = others();
        List<CatalogObject> all = new ArrayList<>(own.tables().values());
        all.addAll(own.sequences().values());
        all.addAll(others);
        Set<Long> selected = new HashSet<>(schemaOids.keySet());
        all.forEach(object -> selected.add(object.oid()));

        Prerequisites prerequisites = new Prerequisites(source, all, selected, session);
        all.addAll(prerequisites.missing());
        others.addAll(prerequisites.missing());
        SharedPartitions.requireNoneLeftOut(
                all, set.schemas().stream().map(each -> each.old().name()).toList(), past);
        all.forEach(locale::checkDefinition);
        new SystemRelationUses(past, live).requirePortable(all);
        prerequisites.replacedTypes().forEach(locale::checkDefinition);
        securablesOf(all).forEach(roles::requireFormerOwner);
        warnOfSequences(own, selected);
        Renumbering numbers = new Renumbering(past, keepsIds ? List.of() : all, meta::allocateIds);
        schemaOids.forEach(numbers::redirect);
        prerequisites.redirect(numbers);
        numbers.translateCollations(collation -> locale.translated(collation, live));
        boolean closesTables = isPrivate && schemaOids.isEmpty();
        List<RightsDescriptor> rights = rightsOf(own.all(), closesTables, numbers);
        for (CatalogObject object : others) {
            if (selected.contains(object.oid()) || object instanceof DatabaseDescriptor.Extension) {
                rights.addAll(rightsOf(List.of(object), false, numbers));
            } else {
                securablesOf(List.of(object))
                        .forEach(each ->
                                rights.add(
                                        roles.rightsOfPrerequisite(
                                                object, numbers.id(each.oid()))));
            }
        }

        requireTableNames();
        others.sort(Comparator.comparingInt(each -> NOTICE_ORDER.indexOf(each.catalogKind())));
        for (CatalogObject object : others) {
            putOther(object, numbers);
            if (!selected.contains(object.oid())) {
                session.notice(
                        "00000",
                        "%s \"%s\" is restored too".formatted(object.noun(), object.name()));
            }
        }
        Map<Long, TableDescriptor> tables = named(own, numbers);
        for (TableDescriptor old : own.tables().values()) {
            TableDescriptor table = Check.present(tables.get(old.oid()), "each has a name");
            tables.put(old.oid(), rows.place(old, foreignKeys.connect(old, table)));
        }
        tables.values().forEach(changes::put);
        rows.finish();
        foreignKeys.blockTargets();
        own.sequences().values().forEach(sequence -> putOwned(sequence, tables, numbers));
        if (keepsIds) {
            tables.values().forEach(this::reclaimSequences);
        }
        rights.stream()
                .filter(each -> each.owner() != RoleDirectory.SUPERUSER || each.grants() != null)
                .forEach(changes::put);
        putComments(all, numbers);
        LaterNames.restore(all, past, numbers, session);
        tables.values().forEach(table -> locale.checkBounds(table, session));
        tables.values().forEach(table -> locale.adapt(table, session));

        own.tables()
                .values()
                .forEach(old -> RestoredReplication.follow(old, past, numbers, session));
        if (!keepsIds) {
            translateOids(own, schemaOids.isEmpty() ? Set.of() : selected, numbers);
        }
        foreignKeys.validate(own.tables().values(), numbers);
        recompute(own.tables().values(), numbers);
        RestoreUpgrade.run(all.stream().map(each -> numbers.id(each.oid())).toList(), session);
        RestoredReplication.logRows(tables.values(), keepsIds, session);
        StoredStems.warn(tables.values(), past.database().valuesVersion(), session);
        // Only now, so that the restore runs the former owner's code as that role.
        if (closesTables) {
            giveToLastOwners(securablesOf(own.all()), numbers);
        }
    }

    private void giveToLastOwners(List<Securable> originals, Renumbering numbers) {
        boolean hasMoved = false;
        for (Securable original : originals) {
            long copy = numbers.id(original.oid());
            long owner = roles.lastOwnerOf(original.oid());
            if (owner != Acls.owner(changes.known(), copy)) {
                changes.put(new RightsDescriptor(copy, owner, null));
                hasMoved = true;
            }
        }
        if (hasMoved) {
            session.notice(
                    "00000",
                    "the copy belongs to the role that has since become the owner of its original");
        }
    }

    /// Mends the results that the live definitions outdate.
    private void recompute(Collection<TableDescriptor> originals, Renumbering numbers) {
        // Behind a live routine are further objects, which were no prerequisites.
        Counterparts counterparts = new Counterparts(source, changes.known());
        for (TableDescriptor table : originals) {
            for (Computation computation : Computation.in(table, past)) {
                for (CatalogObject used :
                        DependencyClosure.of(computation, past).closed().objects()) {
                    Long now = numbers.has(used.oid()) ? null : counterparts.oidOf(used.oid());
                    if (now != null) {
                        numbers.redirect(used.oid(), now);
                    }
                }
            }
        }
        Recomputation.run(Staleness.ofRestore(past, originals, numbers, session), session);
    }

    /// The tables as they will return, still with their old ids, and the sequences that they own.
    private SchemaObjects tablesAndSequences(boolean keepsIds, RestoredForeignKeys foreignKeys) {
        TableLinks links = new TableLinks(past, set.members().keySet(), session);
        Counterparts counterparts = new Counterparts(source, live);
        Predicate<Member> hasOriginal =
                member -> counterparts.of(member.root().table()) instanceof TableDescriptor;
        boolean isCopyOfSchema =
                !set.schemas().isEmpty() && set.members().values().stream().anyMatch(hasOriginal);
        SchemaObjects own = SchemaObjects.NONE;
        for (Member member : set.members().values()) {
            Cancellation.step();
            TableDescriptor table =
                    links.detached(RestoreSource.restorable(member.table(), session));
            if (!source.isOwnPast()) {
                table = links.keptInZones(table, live);
            }
            if (isCopyOfSchema || hasOriginal.test(member)) {
                table = links.isolated(table);
            }
            foreignKeys.resolve(table);
            own = own.with(roles.withPolicyRoles(table));
            for (SequenceDescriptor sequence : past.sequencesOf(table.oid())) {
                if (!keepsIds || live.sequence(sequence.oid()) == null) {
                    own = own.with(sequence);
                }
            }
        }
        return own;
    }

    /// The other selected objects. An extension that is installed stays where it is, with its members.
    private List<CatalogObject> others() {
        List<CatalogObject> others = new ArrayList<>(set.others());
        others.removeIf(each -> {
            CatalogObject extension =
                    each instanceof DatabaseDescriptor.Extension
                            ? each
                            : past.database().extensionWith(each.oid());
            return extension != null && live.database().extension(extension.name()) != null;
        });
        others.replaceAll(each ->
                each instanceof RoutineDescriptor routine
                        ? TextBodies.bound(routine, past, session)
                        : each);
        return others;
    }

    private void warnOfSequences(SchemaObjects own, Set<Long> selected) {
        Map<Long, String> behind = new TreeMap<>();
        for (TableDescriptor table : own.tables().values()) {
            behind.putAll(RestoredSequences.behind(table, selected, source, session));
        }
        behind.values().forEach(name -> RestoredSequences.warn(name, session));
    }

    /// Makes `reg…` values name the live counterparts of their objects, or else the restored objects.
    ///
    /// @param preferred the old oids of the objects whose copies come before their counterparts
    private void translateOids(SchemaObjects own, Set<Long> preferred, Renumbering numbers) {
        Counterparts counterparts = new Counterparts(source, changes.known());
        StoredOids oids =
                new StoredOids(
                        oid -> {
                            if (past.role(oid) != null) {
                                return roles.find(oid);
                            }
                            CatalogObject holder = past.holderOf(oid);
                            Long found =
                                    holder != null && preferred.contains(holder.oid())
                                            ? null
                                            : counterparts.oidOf(oid);
                            return found == null && numbers.has(oid)
                                    ? (Long) numbers.id(oid)
                                    : found;
                        },
                        past,
                        session);
        own.tables().keySet().forEach(old -> oids.translateIn(numbers.id(old)));
    }

    /// @param isPrivate whether the objects lose their grants. They keep their owners, whose code they run
    private List<RightsDescriptor> rightsOf(
            List<CatalogObject> objects, boolean isPrivate, Renumbering numbers) {
        List<RightsDescriptor> rights = new ArrayList<>();
        for (Securable object : securablesOf(objects)) {
            long oid = numbers.id(object.oid());
            rights.add(
                    isPrivate
                            ? new RightsDescriptor(
                                    oid,
                                    roles.ownerOf(object.oid(), Acls.owner(past, object.oid())),
                                    null)
                            : roles.rightsOf(object.oid(), oid));
        }
        return rights;
    }

    private List<Securable> securablesOf(List<CatalogObject> objects) {
        List<Securable> all = new ArrayList<>(Securable.withPartitions(objects.stream(), past));
        for (CatalogObject object : objects) {
            if (object instanceof DatabaseDescriptor.Extension extension) {
                all.addAll(Securable.functionsOf(extension, past));
            }
        }
        return all;
    }

    /// Reserves the names of the tables that were asked for.
    private void requireTableNames() {
        for (Member member : set.members().values()) {
            Root root = member.root();
            if (root.table().oid() == member.table().oid()) {
                names.require(root.schemaOf(root.table().schema()), root.newName());
            }
        }
    }

    /// The renumbered tables by their old oid.
    private Map<Long, TableDescriptor> named(SchemaObjects own, Renumbering numbers) {
        Map<Long, TableDescriptor> tables = new TreeMap<>();
        for (TableDescriptor old : own.tables().values()) {
            Root root = Check.present(set.members().get(old.oid()), "it was added").root();
            String schema = schemas.open(root.schemaOf(old.schema()));
            String name =
                    root.table().oid() == old.oid()
                            ? root.newName()
                            : names.choose(schema, old.name(), root.table().name(), root.newName());
            TableDescriptor table =
                    old.renumbered(numbers).change().schema(schema).name(name).build();
            Partitioning parts = table.partitioning();
            if (parts != null) {
                table =
                        table.change()
                                .partitioning(parts.mapPartitions(part -> named(part, root)))
                                .build();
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

    /// Names a partition that shares its table's storage. The upgrade names its indexes.
    private Partitioning.Partition named(Partitioning.Partition part, Root root) {
        String schema = schemas.open(root.schemaOf(part.schema()));
        String name = names.choose(schema, part.name(), root.table().name(), root.newName());
        return part.withName(schema, name);
    }

    /// Stores an object that has no rows and belongs to no table.
    private void putOther(CatalogObject old, Renumbering numbers) {
        Cancellation.step();
        String schema = schemas.open(set.targetOf(old));
        long schemaOid = Check.present(changes.known().namespace(schema), "it is open").oid();
        CatalogObject object =
                switch (old.renumbered(numbers)) {
                    case CatalogObject.InSchema member -> member.withName(schema, member.name());
                    case TextSearchDescriptor configuration ->
                            configuration
                                    .withName(schemaOid, configuration.name())
                                    .withOwner(roles.ownerOf(old.oid(), configuration.owner()));
                    case CatalogObject other -> other;
                };
        names.require(schema, object);
        if (old instanceof SequenceDescriptor sequence) {
            RestoredSequences.put(
                    (SequenceDescriptor) object, source.positionOf(sequence), session);
        } else {
            changes.put(object);
        }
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

    private void putComments(List<CatalogObject> all, Renumbering numbers) {
        SchemaObjects stored = SchemaObjects.NONE;
        Set<CommentTarget> embedded = new HashSet<>();
        for (CatalogObject object : all) {
            if (object.address().isInDatabaseDescriptor()) {
                embedded.add(object.address());
            } else {
                stored = stored.with(object);
            }
        }
        for (Map.Entry<CommentTarget, String> comment : past.comments().entrySet()) {
            CommentTarget target = comment.getKey();
            if (target.isInDatabaseDescriptor()
                    ? embedded.contains(target)
                    : target.classOid() != CommentTarget.NAMESPACE && stored.has(target)) {
                changes.comment(target.renumbered(numbers), comment.getValue());
            }
        }
    }
}
