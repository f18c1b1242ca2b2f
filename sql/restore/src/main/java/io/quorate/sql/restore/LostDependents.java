package io.quorate.sql.restore;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dependency.Dependency;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.drop.ObjectDescriptions;
import io.quorate.sql.ddl.schema.DdlSession;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds what DROP … CASCADE removed besides the objects that have returned.
///
/// @param past the database before the drop
record LostDependents(Schema past, List<CatalogObject> revived) {
    /// Sends a warning for each object or part that is still missing.
    void warn(DdlSession session) {
        Schema live = session.changes().known();
        DependencyGraph then = new DependencyGraph(past);
        DependencyGraph now = new DependencyGraph(live);
        ObjectDescriptions descriptions = new ObjectDescriptions(past, session);
        Set<Long> seen = new HashSet<>();
        revived.forEach(object -> seen.add(object.oid()));
        Set<String> lost = new LinkedHashSet<>();
        Deque<CatalogObject> open = new ArrayDeque<>(revived);
        while (!open.isEmpty()) {
            for (Dependency edge : edgesTo(open.remove(), then)) {
                CatalogObject holder = edge.holder();
                if (edge.type() != Reference.Type.NORMAL || seen.contains(holder.oid())) {
                    continue;
                }
                if (live.object(holder.oid()) != null) {
                    if (now.from(edge.from()).isEmpty()) {
                        lost.add(descriptions.of(edge.from(), holder));
                    }
                } else if (edge.from().equals(holder.address())
                        || edge.from().classOid() == Reference.RULE) {
                    lost.add(descriptions.of(holder.address(), holder));
                    seen.add(holder.oid());
                    open.add(holder);
                }
            }
        }
        lost.forEach(each -> session.warn("01000", each + " is not restored"));
    }

    /// The edges that end at an object or at one of its parts.
    private static List<Dependency> edgesTo(CatalogObject object, DependencyGraph graph) {
        return object.references().stream()
                .map(reference -> reference.from().whole())
                .distinct()
                .flatMap(address -> graph.to(address).stream())
                .toList();
    }
}
