package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.backfill.StoredOids;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Adds the database of a [RestoreSource] to the catalog, with all its objects under new ids.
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

    public void run(String name, TableRestore.Rows rows) {
        if (changes.catalog().database(name) != null) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_DATABASE,
                            "database \"" + name + "\" already exists")
                    .withHint("Rename it, or restore under another name.");
        }
        DatabaseDescriptor old = past.database();
        SchemaObjects objects = withLiveRoles(past.catalog().objects(old.oid()));
        Renumbering numbers = Renumbering.ofDatabase(past, objects, meta::allocateIds);

        SchemaObjects copies = objects.renumbered(numbers);
        for (TableDescriptor table : objects.tables().values()) {
            TableDescriptor copy =
                    Check.present(copies.tables().get(numbers.id(table.oid())), "all are copied");
            copies = copies.with(rows.place(table, copy));
        }
        rows.finish();
        DatabaseDescriptor database = descriptor(name, numbers);
        changes.put(database);
        SchemaObjects placed = copies;
        changes.changeIn(database.oid(), _ -> placed);
        for (SequenceDescriptor sequence : objects.sequences().values()) {
            CounterStore.start(
                    changes.transaction(),
                    Check.present(
                            placed.sequences().get(numbers.id(sequence.oid())), "all are copied"),
                    source.positionOf(sequence));
        }
        changes.put(roles.rightsOf(old.oid(), database.oid()));
        String comment =
                past.comments().get(new CommentTarget(CommentTarget.DATABASE, old.oid(), 0));
        if (comment != null) {
            changes.comment(new CommentTarget(CommentTarget.DATABASE, database.oid(), 0), comment);
        }
        past.roles().forEach(role -> putDefaults(role, database, numbers));
        StoredOids.translateDatabase(
                database.oid(),
                numbers,
                oid -> past.role(oid) == null ? null : roles.find(oid),
                session);
    }

    private SchemaObjects withLiveRoles(SchemaObjects old) {
        SchemaObjects objects = old;
        for (TableDescriptor table : old.tables().values()) {
            TableDescriptor finished = RestoreSource.restorable(table, session);
            objects = objects.with(unlinked(roles.withPolicyRoles(finished)).withBlockedIn(0));
        }
        for (RightsDescriptor rights : old.rights().values()) {
            objects =
                    objects.with(
                            new RightsDescriptor(
                                    rights.object(),
                                    roles.requireOwner(rights.owner()),
                                    rights.grants() == null
                                            ? null
                                            : roles.grants(rights.grants())));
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

    private DatabaseDescriptor descriptor(String name, Renumbering numbers) {
        DatabaseDescriptor old = past.database();
        DatabaseDescriptor database =
                old.renumbered(numbers)
                        .copyAs(session.newId(), name)
                        .withOptions(
                                old.connectionLimit(), old.allowsConnections(), old.isTemplate())
                        .withSettings(old.settings());
        for (TextSearchDescriptor configuration : database.searchConfigurations()) {
            database =
                    database.with(
                            configuration.withOwner(roles.requireOwner(configuration.owner())));
        }
        for (Publication publication : database.replication().publications()) {
            long owner = roles.requireOwner(publication.owner());
            database = database.with(publication.withOwner(owner));
        }
        return database;
    }

    /// The settings and default privileges that a role had in the database.
    private void putDefaults(RoleDescriptor old, DatabaseDescriptor database, Renumbering numbers) {
        Map<String, String> settings = old.settingsIn(past.databaseOid());
        List<RoleDescriptor.DefaultRights> defaults =
                old.defaultRights().stream().filter(each -> each.appliesIn(past)).toList();
        Long oid = roles.find(old.oid());
        RoleDescriptor role = oid == null ? null : RoleDirectory.find(changes.known(), oid);
        if (role == null || (settings.isEmpty() && defaults.isEmpty())) {
            return;
        }
        List<RoleDescriptor.DefaultRights> all = new ArrayList<>(role.defaultRights());
        for (RoleDescriptor.DefaultRights each : defaults) {
            all.add(
                    new RoleDescriptor.DefaultRights(
                            session.newId(),
                            database.oid(),
                            numbers.id(each.namespace()),
                            each.kind(),
                            roles.grants(each.grants())));
        }
        changes.put(role.withSettings(database.oid(), settings).withDefaultRights(all));
    }
}
