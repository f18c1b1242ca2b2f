package io.quorate.sql.catalog.dependency;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.catalog.reference.Reference.Type;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The dependencies between the objects of a schema and their parts. Built-in and dropped objects are not in it.
///
/// The graph resolves an object's references when it first reaches the object, and finds dependents through the schema's
/// index. So a query costs as much as the objects that it meets. Not thread-safe.
public final class DependencyGraph {
    private final Schema schema;
    private final Set<Long> resolved = new HashSet<>();
    private final Set<Long> searched = new HashSet<>();

    /// The edges of the resolved objects, by the whole object at either end.
    private final Map<CommentTarget, List<Dependency>> outgoing = new HashMap<>();

    private final Map<CommentTarget, List<Dependency>> incoming = new HashMap<>();

    /// The extension of each built-in member.
    private final Map<CommentTarget, CatalogObject> members = new HashMap<>();

    public DependencyGraph(Schema schema) {
        this.schema = schema;
        for (CatalogObject extension : schema.all(CatalogKind.EXTENSION)) {
            extension.references().forEach(each -> members.put(each.from(), extension));
        }
    }

    /// The object that an address names or is a part of; null if it is built in or dropped.
    public @Nullable CatalogObject holderOf(CommentTarget address) {
        CatalogObject extension = members.get(address);
        return extension != null ? extension : schema.holderOf(address.objectOid());
    }

    /// The edges that start at an object or part, or at one of its columns.
    public List<Dependency> from(CommentTarget address) {
        CatalogObject holder = holderOf(address);
        if (holder != null) {
            resolve(holder);
        }
        return outgoing.getOrDefault(address.whole(), List.of()).stream()
                .filter(edge -> address.contains(edge.from()))
                .toList();
    }

    /// The edges that end at an object or part, or at one of its columns.
    public List<Dependency> to(CommentTarget address) {
        CatalogObject holder = holderOf(address);
        if (holder != null && searched.add(holder.oid())) {
            resolve(holder);
            schema.referrersOf(holder).forEach(this::resolve);
            if (holder instanceof Extension extension) {
                extension.members().stream()
                        .map(schema::object)
                        .filter(Objects::nonNull)
                        .forEach(this::resolve);
            }
        }
        List<Dependency> edges = new ArrayList<>(incoming.getOrDefault(address.whole(), List.of()));
        edges.removeIf(edge -> !address.contains(edge.to()));
        if (holder instanceof TableDescriptor table && address.equals(table.address())) {
            // A foreign key to a partitioned table needs every partition.
            for (Schema.Reference key : Hierarchy.referencesAbove(table, schema)) {
                edges.add(
                        new Dependency(
                                key.table(),
                                new CommentTarget(CommentTarget.CONSTRAINT, key.key().oid(), 0),
                                address,
                                Type.NORMAL));
            }
        }
        return edges;
    }

    /// The views and materialized views that read a relation, in order of oid.
    public List<Derived> readersOf(long relation) {
        return Derived.of(
                to(new CommentTarget(CommentTarget.RELATION, relation, 0)).stream()
                        .filter(edge ->
                                edge.from().classOid() == Reference.RULE
                                        && edge.type() == Type.NORMAL)
                        .map(edge -> (Relation) edge.holder())
                        .distinct());
    }

    /// The edges from the views that group by a table's primary key to that key. No descriptor records them.
    ///
    /// @param reliesOnKey binds a query to find out
    public List<Dependency> toPrimaryKey(
            TableDescriptor table, Predicate<StoredQuery> reliesOnKey) {
        IndexDescriptor index = table.primaryKey();
        if (index == null) {
            return List.of();
        }
        CommentTarget key = new CommentTarget(CommentTarget.CONSTRAINT, index.oid(), 0);
        return readersOf(table.oid()).stream()
                .filter(view -> reliesOnKey.test(view.query()))
                .map(view ->
                        new Dependency(
                                (CatalogObject) view.relation(),
                                new CommentTarget(Reference.RULE, view.oid(), 0),
                                key,
                                Type.NORMAL))
                .toList();
    }

    private void resolve(CatalogObject object) {
        if (resolved.add(object.oid())) {
            for (Dependency edge : of(object)) {
                outgoing.computeIfAbsent(edge.from().whole(), _ -> new ArrayList<>()).add(edge);
                incoming.computeIfAbsent(edge.to().whole(), _ -> new ArrayList<>()).add(edge);
            }
        }
    }

    /// The edges that start at an object and at all its parts.
    public Set<Dependency> of(CatalogObject object) {
        Cancellation.step();
        Set<Dependency> edges = new LinkedHashSet<>();
        for (Reference reference : object.references()) {
            Type type = reference.type();
            if (object instanceof SequenceDescriptor sequence
                    && type == Type.AUTOMATIC
                    && schema.object(sequence.ownerTable()) instanceof TableDescriptor table
                    && sequence.isIdentityOf(table)) {
                type = Type.INTERNAL;
            }
            boolean isReversed =
                    type == Type.INTERNAL && reference.target() instanceof Reference.Columns;
            for (CommentTarget to : addresses(reference.target(), object)) {
                if (type != Type.EMBEDDED && (type != Type.NORMAL || holderOf(to) != null)) {
                    edges.add(
                            isReversed
                                    ? new Dependency(object, to, reference.from(), type)
                                    : new Dependency(object, reference.from(), to, type));
                }
            }
        }
        Extension extension = schema.database().extensionWith(object.oid());
        if (extension != null) {
            edges.add(new Dependency(object, object.address(), extension.address(), Type.MEMBER));
        }
        // An edge to a column or an array type replaces that to its relation or element type.
        for (Dependency edge : List.copyOf(edges)) {
            CommentTarget to = edge.to();
            TypeDescriptor element =
                    to.classOid() == CommentTarget.TYPE
                            ? schema.typeOfElements(to.objectOid())
                            : null;
            CommentTarget implied = element != null ? element.address() : to.whole();
            if (edge.type() == Type.NORMAL && !implied.equals(to)) {
                edges.remove(new Dependency(object, edge.from(), implied, Type.NORMAL));
            }
        }
        return edges;
    }

    private List<CommentTarget> addresses(Target target, CatalogObject holder) {
        return switch (target) {
            case Reference.Id(CommentTarget address) ->
                    List.of(
                            address.classOid() == Reference.ANY_CLASS
                                    ? classified(address.objectOid(), address.subId())
                                    : address);
            case Reference.NamedSchema(String name) -> addressOf(schema.namespace(name));
            case Reference.NamedExtension(String name) ->
                    addressOf(schema.database().extension(name));
            case Reference.Sql sql ->
                    References.parse(sql).stream()
                            .flatMap(each -> addresses(each, holder).stream())
                            .toList();
            case Reference.Columns columns -> columns(columns, (TableDescriptor) holder);
        };
    }

    private static List<CommentTarget> addressOf(@Nullable CatalogObject object) {
        return object == null ? List.of() : List.of(object.address());
    }

    /// Finds the address of a target whose class is not stored.
    private CommentTarget classified(long oid, int column) {
        CatalogObject holder = schema.holderOf(oid);
        if (holder == null || schema.typeOfElements(oid) != null) {
            return new CommentTarget(CommentTarget.TYPE, oid, 0);
        }
        if (column != 0) {
            return new CommentTarget(
                    CommentTarget.RELATION,
                    holder instanceof TypeDescriptor.CompositeType type
                            ? type.relationOid()
                            : holder.oid(),
                    column);
        }
        if (holder.oid() == oid) {
            return holder.address();
        }
        IndexDescriptor index = holder instanceof TableDescriptor table ? table.index(oid) : null;
        boolean isConstraint = index != null && index.constraint() != null;
        return new CommentTarget(
                isConstraint ? CommentTarget.CONSTRAINT : CommentTarget.RELATION, oid, 0);
    }

    /// The columns of its own table that an expression uses.
    public static List<CommentTarget> columns(Reference.Columns target, TableDescriptor table) {
        List<CommentTarget> columns = new ArrayList<>();
        for (String name : Trees.columnNames(Parser.parseExpression(target.expression()))) {
            ColumnDescriptor column = table.column(name);
            if (column != null) {
                columns.add(new CommentTarget(CommentTarget.RELATION, table.oid(), column.id()));
            }
        }
        return columns.isEmpty() && target.orTable() ? List.of(table.address()) : columns;
    }
}
