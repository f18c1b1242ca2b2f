package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.backfill.StoredOids;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Adds the database of a [RestoreSource] to the catalog, with all its objects.
public final class DatabaseRestore {
    private final RestoreSource source;
    private final ClusterMeta meta;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Schema past;
    private final RestoredRoles roles;

    public DatabaseRestore(RestoreSource source, ClusterMeta meta, DdlSession session) {
        this.source = source;
        this.meta = meta;
        this.session = session;
        changes = session.changes();
        past = source.schema();
        roles = new RestoredRoles(source, session);
    }

    /// @param largeObjects returns the oid for the database, under which its large objects are stored once `rows` has finished
    /// @param keepsIds whether the database and its objects get their old oids again, which nothing live may have
    public void run(
            String name, LongSupplier largeObjects, boolean keepsIds, ObjectRestore.Rows rows) {
        roles.requireFormerOwner(Securable.of(past.database()));
        if (changes.catalog().database(name) != null) {
            throw RestoredNames.taken(ErrorCode.DUPLICATE_DATABASE, "database", name);
        }
        DatabaseDescriptor old = past.database();
        SchemaObjects objects = withLiveRoles(past.catalog().objects(old.oid()));
        Renumbering numbers =
                keepsIds
                        ? new Renumbering(past, List.of(), meta::allocateIds)
                        : Renumbering.ofDatabase(past, objects, meta::allocateIds);

        SchemaObjects copies = objects.renumbered(numbers);
        for (TableDescriptor table : objects.tables().values()) {
            TableDescriptor copy =
                    Check.present(copies.tables().get(numbers.id(table.oid())), "all are copied");
            copies = copies.with(rows.place(table, copy));
        }
        long databaseOid = largeObjects.getAsLong();
        for (SequenceDescriptor sequence : objects.sequences().values()) {
            SequenceDescriptor copy = sequence.renumbered(numbers);
            if (keepsIds) {
                // A node may still serve the old counter from memory.
                copy =
                        copy.withRestart(
                                new SequenceDescriptor.Restart(session.newId(), copy.first()));
                copies = copies.with(copy);
            }
            CounterStore.start(changes.transaction(), copy, source.positionOf(sequence));
        }
        // With its oid it keeps logging changes, since its replication slots may still exist.
        DatabaseDescriptor database =
                withLiveOwners(
                        keepsIds ? old.withName(name) : copyOf(old, databaseOid, name, numbers));
        changes.put(source.isOwnPast() ? database : keptInZones(database));
        SchemaObjects placed = copies;
        changes.changeIn(database.oid(), _ -> placed);
        rows.finish();
        boolean isPrivate = roles.translateLargeObjects(databaseOid);
        if (isPrivate) {
            roles.warnOfPrivateCopy();
        }
        isPrivate |=
                !keepsIds
                        && roles.warnIfAccessChanged(
                                Stream.concat(Stream.of(old), past.all().stream()));
        changes.put(
                isPrivate
                        ? new RightsDescriptor(database.oid(), session.principal().oid(), List.of())
                        : roles.rightsOf(old.oid(), database.oid()));
        String comment =
                past.comments().get(new CommentTarget(CommentTarget.DATABASE, old.oid(), 0));
        if (comment != null) {
            changes.comment(new CommentTarget(CommentTarget.DATABASE, database.oid(), 0), comment);
        }
        Map<Long, Long> schemas = new HashMap<>(Map.of(0L, 0L));
        past.namespaces().forEach(each -> schemas.put(each.oid(), numbers.id(each.oid())));
        roles.putDefaultRights(database.oid(), schemas);
        roles.putSettings(database.oid());
        if (!keepsIds) {
            StoredOids.translateDatabase(
                    database.oid(),
                    numbers,
                    oid -> past.role(oid) == null ? null : roles.find(oid),
                    past,
                    session);
        }
    }

    /// Gives a database the `replica_zones` that it inherited from the backup's cluster, unless this
    /// cluster keeps it in those zones anyway.
    private DatabaseDescriptor keptInZones(DatabaseDescriptor database) {
        String zones =
                InheritedRules.zonesToKeep(
                        InheritedRules.ofDatabase(past),
                        InheritedRules.ofCluster(changes.catalog()));
        return zones == null
                ? database
                : InheritedRules.withPart(database, TablePlacement.REPLICA_ZONES, zones);
    }

    private SchemaObjects withLiveRoles(SchemaObjects old) {
        SchemaObjects objects = old;
        for (TableDescriptor table : old.tables().values()) {
            TableDescriptor finished = RestoreSource.restorable(table, session);
            objects = objects.with(unlinked(roles.withPolicyRoles(finished)).withBlockedIn(0));
        }
        for (RightsDescriptor rights : old.rights().values()) {
            objects =
                    objects.with(roles.restored(rights.object(), rights.owner(), rights.grants()));
        }
        return objects.withoutOrphans(old, source.schema().database());
    }

    /// The copy of an index that its parent was still building becomes the partition's own.
    private TableDescriptor unlinked(TableDescriptor table) {
        Inheritance rest = table.inheritance();
        for (Inheritance.Link link : table.inheritance().links()) {
            TableDescriptor parent = past.tableWithPart(link.origin());
            IndexDescriptor index = parent == null ? null : parent.index(link.origin());
            if (index != null && !index.isValid()) {
                rest = rest.withLink(link.oid(), 0);
            }
        }
        return table.withInheritance(rest);
    }

    private DatabaseDescriptor copyOf(
            DatabaseDescriptor old, long oid, String name, Renumbering numbers) {
        return old.renumbered(numbers)
                .copyAs(oid, name)
                .withOptions(old.connectionLimit(), old.allowsConnections(), old.isTemplate())
                .withSettings(old.settings());
    }

    private DatabaseDescriptor withLiveOwners(DatabaseDescriptor old) {
        DatabaseDescriptor database = old;
        for (TextSearchDescriptor configuration : database.searchConfigurations()) {
            database =
                    database.with(
                            configuration.withOwner(
                                    roles.ownerOf(configuration.oid(), configuration.owner())));
        }
        for (Publication publication : database.replication().publications()) {
            long owner = roles.ownerOf(publication.oid(), publication.owner());
            database = database.with(publication.withOwner(owner));
        }
        return database;
    }
}
