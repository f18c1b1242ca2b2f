package io.quorate.sql.ddl.drop;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Dependency;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Type;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RunningScript;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds all that a DROP removes, by a depth-first search of the dependency graph, and refuses or reports it. Dependents
/// are visited from the newest to the oldest and reported in reverse, which gives PostgreSQL's order of messages.
public final class Cascade {
    private static final Comparator<Dependency> NEWEST_FIRST =
            Comparator.comparingLong((Dependency edge) -> -creationOrder(edge))
                    .thenComparingLong(edge -> -edge.from().classOid())
                    .thenComparingLong(edge -> -edge.from().objectOid())
                    // Defaults have no oids: they were created in the order of their columns.
                    .thenComparingInt(edge ->
                            edge.from().classOid() == Reference.DEFAULT
                                    ? -edge.from().subId()
                                    : edge.from().subId());

    private final DdlSession session;
    private final Schema schema;
    private final DependencyGraph graph;
    private final Set<CommentTarget> named;
    private final Set<CommentTarget> visited = new HashSet<>();

    /// What goes without CASCADE and without a notice.
    private final Set<CommentTarget> silent = new HashSet<>();

    /// What goes, each after its dependents, with the object through which it was reached.
    private final LinkedHashMap<CommentTarget, CommentTarget> causes = new LinkedHashMap<>();

    /// Searches from the objects or parts that a statement names. Throws 2BP01 if one cannot be dropped by itself.
    public Cascade(Collection<CommentTarget> named, DdlSession session) {
        this.session = session;
        this.named = new LinkedHashSet<>(named);
        schema = session.changes().known();
        graph = new DependencyGraph(schema);
        silent.addAll(named);
        named.forEach(this::refuseIfRequired);
        named.forEach(each -> visit(each, each));
    }

    /// Drops one object or part with its dependents.
    public static void drop(CommentTarget address, boolean cascade, DdlSession session) {
        new Cascade(List.of(address), session).drop(cascade);
    }

    /// Checks, locks and removes.
    public void drop(boolean cascade) {
        check(cascade);
        Removal removal = new Removal(causes.keySet(), graph, session);
        removal.lock(named);
        // The search ran before the locks were taken.
        if (session.changes().known().version() != schema.version()
                && !visited.containsAll(new Cascade(named, session).visited)) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not drop the object because a concurrent transaction made another depend on it")
                    .withHint("Run the transaction again.");
        }
        removal.run();
    }

    /// If there are dependents, throws 2BP01 without CASCADE, and sends a notice with it.
    public void check(boolean cascade) {
        List<String> lines = new ArrayList<>();
        causes.reversed()
                .forEach((address, cause) -> {
                    if (isReported(address)) {
                        lines.add(
                                cascade
                                        ? "drop cascades to " + described(address)
                                        : described(address) + " depends on " + described(cause));
                    }
                });
        if (lines.isEmpty()) {
            return;
        }
        String detail = String.join("\n", lines);
        if (!cascade) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            named.size() > 1
                                    ? "cannot drop desired object(s) because other objects depend on them"
                                    : "cannot drop %s because other objects depend on it"
                                            .formatted(described(named.iterator().next())))
                    .withDetail(detail)
                    .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        if (lines.size() == 1) {
            session.notice("00000", detail);
        } else {
            session.notice("00000", "drop cascades to " + lines.size() + " other objects", detail);
        }
    }

    private boolean isReported(CommentTarget address) {
        return !silent.contains(address)
                && (address.subId() == 0 || !visited.contains(address.whole()));
    }

    private void refuseIfRequired(CommentTarget address) {
        CommentTarget origin = target(address, Set.of(Type.PARTITION_PRIMARY));
        CommentTarget owner = origin != null ? origin : ownerOf(address);
        if (owner != null && !named.contains(owner) && !named.contains(owner.whole())) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop %s because %s requires it"
                                    .formatted(described(address), described(owner)))
                    .withHint("You can drop " + described(owner) + " instead.");
        }
    }

    private void visit(CommentTarget address, CommentTarget cause) {
        Cancellation.step();
        if (isVisited(address)) {
            return;
        }
        CommentTarget owner = ownerOf(address);
        if (owner != null && !isVisited(owner)) {
            // The search comes back to this part from its owner.
            visit(owner, cause);
            return;
        }
        visited.add(address);
        for (Dependency edge : dependentsOf(address)) {
            if (edge.type() != Type.NORMAL) {
                silent.add(edge.from());
            }
            visit(edge.from(), address);
        }
        causes.put(address, cause);
    }

    private boolean isVisited(CommentTarget address) {
        return visited.contains(address) || visited.contains(address.whole());
    }

    private List<Dependency> dependentsOf(CommentTarget address) {
        List<Dependency> edges = new ArrayList<>(graph.to(address));
        if (graph.holderOf(address) instanceof TableDescriptor table) {
            IndexDescriptor key = table.primaryKey();
            if (key != null
                    && key.oid() == address.objectOid()
                    && (named.contains(address) || losesIncludedColumn(table, key))) {
                edges.addAll(
                        graph.toPrimaryKey(
                                table, query -> session.definitions().reliesOnKey(query, table)));
            }
        }
        edges.sort(NEWEST_FIRST);
        return edges;
    }

    /// Whether an INCLUDE column of the primary key is dropped. The views that group by the key need not read that column.
    private boolean losesIncludedColumn(TableDescriptor table, IndexDescriptor key) {
        return key.includedIds().stream()
                .anyMatch(id ->
                        visited.contains(
                                new CommentTarget(CommentTarget.RELATION, table.oid(), id)));
    }

    /// Oids grow with time. Triggers are listed with their tables.
    private static long creationOrder(Dependency edge) {
        return edge.from().classOid() == CommentTarget.TRIGGER
                ? edge.holder().oid()
                : edge.from().objectOid() % TableDescriptor.ARRAY_OID_OFFSET;
    }

    /// The object that cannot exist without this part; null if there is none.
    private @Nullable CommentTarget ownerOf(CommentTarget address) {
        CatalogObject holder = graph.holderOf(address);
        boolean isOfView =
                holder instanceof ViewDescriptor
                        || (holder instanceof TableDescriptor table && table.query() != null);
        return isOfView && address.classOid() == CommentTarget.RELATION && address.subId() != 0
                ? address.whole()
                : target(address, Set.of(Type.INTERNAL, Type.MEMBER));
    }

    private @Nullable CommentTarget target(CommentTarget from, Set<Type> types) {
        return graph.from(from).stream()
                .filter(edge -> edge.from().equals(from) && types.contains(edge.type()))
                .filter(edge -> !isMembershipInRunningScript(edge))
                .map(Dependency::to)
                .findFirst()
                .orElse(null);
    }

    /// An extension's own script may drop its members.
    private boolean isMembershipInRunningScript(Dependency edge) {
        RunningScript script = session.script();
        return script != null
                && edge.type() == Type.MEMBER
                && script.hasMember(edge.from().objectOid(), schema);
    }

    private String described(CommentTarget address) {
        return new ObjectDescriptions(schema, session)
                .of(address, Check.present(graph.holderOf(address), "it is in the graph"));
    }
}
