package io.quorate.sql.ddl.resolve;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.LaterName;
import io.quorate.sql.ddl.schema.CatalogSession;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records a [LaterName] for each object that takes the name of a [later built-in][LaterBuiltIns],
/// by its creation, a rename or a move to another schema. The objects of earlier releases and their
/// backups have none, so an upgrade has nothing to write.
public final class LaterNames {
    private final CatalogSession session;
    private final Schema after;

    /// By the oid of the object.
    private final Map<Long, LaterName> names = new TreeMap<>();

    private LaterNames(CatalogSession session) {
        this.session = session;
        after = session.changes().known();
        after.database().laterNames().forEach(each -> names.put(each.object(), each));
    }

    /// Runs after a statement that may have created or renamed objects.
    ///
    /// @param before the schema as the statement found it
    /// @param committed the node's newest catalog, which tells what others have named meanwhile
    public static void update(Schema before, Catalog committed, CatalogSession session) {
        Schema after = session.changes().known();
        if (after == before || after.catalog().database(after.databaseOid()) == null) {
            return;
        }
        Schema others = committed.schema(after.databaseOid());
        LaterNames update = new LaterNames(session);
        for (var change : after.objects().changesSince(before.objects())) {
            if (change.after() instanceof CatalogObject.InSchema object
                    && !hasNameOf(change.before(), object)) {
                update.note(object, others.object(object.oid()), others);
            }
        }
        update.store();
    }

    /// Runs after a restore of some objects of `source`. One that returns under its name keeps its
    /// age if the database's owner restores it. Any other role could undo the removal of an object
    /// that hid a built-in.
    public static void restore(
            List<CatalogObject> originals, Schema source, IdMap ids, CatalogSession session) {
        LaterNames update = new LaterNames(session);
        boolean keepsAge = session.principal().owns(Securable.of(update.after.database()));
        for (CatalogObject original : originals) {
            if (update.after.object(ids.id(original.oid()))
                    instanceof CatalogObject.InSchema copy) {
                update.note(copy, keepsAge ? original : null, source);
            }
        }
        update.store();
    }

    private static boolean hasNameOf(@Nullable CatalogObject old, CatalogObject.InSchema object) {
        return old instanceof CatalogObject.InSchema named
                && named.schema().equals(object.schema())
                && named.name().equals(object.name());
    }

    /// @param original the object as `source` has it
    private void note(
            CatalogObject.InSchema object, @Nullable CatalogObject original, Schema source) {
        names.remove(object.oid());
        if (original == null || !hasNameOf(original, object)) {
            record(object);
            return;
        }
        LaterName old = source.laterName(original);
        if (old != null) {
            names.put(object.oid(), new LaterName(object.oid(), old.version(), old.isPolyfill()));
        }
    }

    /// The records of dropped objects go with the next change, so that DROP need not lock the
    /// database's row.
    private void store() {
        DatabaseDescriptor database = after.database();
        if (!List.copyOf(names.values()).equals(database.laterNames())) {
            names.keySet().removeIf(oid -> after.object(oid) == null);
            session.changes().put(database.withLaterNames(List.copyOf(names.values())));
        }
    }

    private void record(CatalogObject.InSchema object) {
        if (Schema.isTemporary(object.schema()) || !LaterBuiltIns.sharesName(object, after)) {
            return;
        }
        // The database's owner gains nothing by hiding a built-in, since it can set the search
        // path of the database's sessions.
        boolean ownsDatabase =
                Principal.of(after, object.ownerIn(after)).owns(Securable.of(after.database()));
        if (session.changes().allows(ClusterFeature.LATER_NAMES)) {
            boolean isPolyfill =
                    ownsDatabase
                            && object instanceof RoutineDescriptor
                            && !after.has(Difference.NEWER_FUNCTIONS_LISTED);
            names.put(
                    object.oid(),
                    new LaterName(object.oid(), VersionRange.SUPPORTED.newest(), isPolyfill));
        } else if (!ownsDatabase) {
            throw ClusterFeature.refusal(
                            "giving %s \"%s\" the name of a built-in"
                                    .formatted(object.noun(), object.name()),
                            ClusterFeature.LATER_NAMES.since())
                    .withDetail("Until then, only the owner of the database can use that name.");
        }
    }
}
