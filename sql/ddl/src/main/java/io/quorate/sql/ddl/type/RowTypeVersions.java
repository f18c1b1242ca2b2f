package io.quorate.sql.ddl.type;

import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.InformationDomains;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the types of [ClusterFeature#RELATION_ROW_TYPES] out of definitions while some node does not know them: the row
/// types of views and catalogs, and the domains of `information_schema`.
public final class RowTypeVersions {
    private RowTypeVersions() {}

    /// Throws 0A000 if an object has begun to use such a type too early.
    public static void check(Schema before, Schema after, int clusterVersion) {
        if (ClusterFeature.RELATION_ROW_TYPES.isActiveAt(clusterVersion)) {
            return;
        }
        for (Change<Long, CatalogObject> change : after.objects().changesSince(before.objects())) {
            Set<String> added = newerTypesIn(change.after(), after);
            added.removeAll(newerTypesIn(change.before(), after));
            if (!added.isEmpty()) {
                throw ClusterFeature.RELATION_ROW_TYPES.refusal("type " + added.iterator().next());
            }
        }
    }

    private static Set<String> newerTypesIn(@Nullable CatalogObject object, Schema schema) {
        Set<String> names = new TreeSet<>();
        for (Reference reference : object == null ? List.<Reference>of() : object.references()) {
            if (reference.target() instanceof Reference.Sql sql) {
                for (Reference.Target target : References.parse(sql)) {
                    if (target instanceof Reference.Id(CommentTarget to)
                            && to.classOid() != CommentTarget.RELATION) {
                        add(to.objectOid(), to.classOid() != CommentTarget.TYPE, schema, names);
                    }
                }
            } else if (reference.type() == Reference.Type.NORMAL
                    && reference.target() instanceof Reference.Id(CommentTarget to)
                    && to.classOid() == CommentTarget.TYPE) {
                add(to.objectOid(), object instanceof RoutineDescriptor, schema, names);
            }
        }
        return names;
    }

    /// @param allowsView whether older releases know a view's row type there, as in signatures and field references
    private static void add(long oid, boolean allowsView, Schema schema, Set<String> names) {
        TypeDescriptor element = schema.typeOfElements(oid);
        TypeDescriptor type = element != null ? element : schema.typeOrRowType(oid);
        if (type == null) {
            return;
        }
        boolean isNewer =
                schema.relation(type.oid()) instanceof ViewDescriptor
                        ? element != null || !allowsView
                        : schema.systemView(type.oid()) != null
                                || InformationDomains.ALL.contains(type);
        if (isNewer) {
            names.add(type.schema() + "." + type.name());
        }
    }
}
