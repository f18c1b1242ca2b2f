package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.system.view.Subjects;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The comments of a database: the stored ones, and those that objects begin with.
public final class Descriptions {

    private Descriptions() {}

    /// Without those of shared objects.
    static Map<CommentTarget, String> of(Schema schema, Subjects subjects) {
        Map<CommentTarget, String> all = initial(schema);
        SchemaObjects objects = schema.objects();
        for (Collection<CommentTarget> targets :
                subjects.<Collection<CommentTarget>>select(
                        () -> List.of(objects.comments().keySet()), objects::commentsOn)) {
            targets.forEach(target -> all.put(target, objects.comments().get(target)));
        }
        all.entrySet().removeIf(each -> each.getKey().isShared() || each.getValue().isEmpty());
        return all;
    }

    /// @param catalog the system catalog that lists the object; null for whichever
    public static @Nullable String find(
            Schema schema, @Nullable String catalog, long oid, int column) {
        for (TextSearchKind kind : TextSearchKind.values()) {
            TextSearchObject object =
                    kind.catalog().equals(catalog)
                            ? new TextSearchCatalog(schema).byOid(kind, oid)
                            : null;
            if (object != null) {
                return object.description().isEmpty()
                        ? schema.comments().get(new CommentTarget(kind.catalogOid(), oid, 0))
                        : object.description();
            }
        }
        Relation table =
                catalog == null ? null : schema.find(Schema.PG_CATALOG, catalog, List.of());
        for (long classOid : SchemaObjects.COMMENTED) {
            if (catalog == null || (table != null && table.oid() == classOid)) {
                CommentTarget target = new CommentTarget(classOid, oid, column);
                String text = schema.comments().get(target);
                if (text == null && target.hasInitialComment()) {
                    text = initial(schema).get(target);
                }
                if (text != null && !text.isEmpty()) {
                    return text;
                }
            }
        }
        return null;
    }

    private static Map<CommentTarget, String> initial(Schema schema) {
        Map<CommentTarget, String> initial = new TreeMap<>();
        if (schema.object(Schema.PUBLIC_OID) != null) {
            initial.put(
                    new CommentTarget(CommentTarget.NAMESPACE, Schema.PUBLIC_OID, 0),
                    "standard public schema");
        }
        for (DatabaseDescriptor.Extension extension : schema.database().extensions()) {
            AvailableExtension builtIn = AvailableExtension.of(extension);
            if (builtIn != null) {
                initial.put(extension.address(), builtIn.comment());
            }
        }
        return initial;
    }
}
