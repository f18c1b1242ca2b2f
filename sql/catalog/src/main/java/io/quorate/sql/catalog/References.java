package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Id;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.catalog.reference.Reference.Type;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Derives the references of a descriptor. This is the only derivation: the schema's index and the dependency graph both
/// start from it. References and their types follow PostgreSQL's `pg_depend`.
public final class References {
    /// The types whose constants are the oids of objects, with the class of those objects.
    private static final Map<Integer, Long> OBJECT_TYPES =
            Map.of(
                    SqlType.REGCLASS.oid(),
                    CommentTarget.RELATION,
                    SqlType.REGTYPE.oid(),
                    CommentTarget.TYPE,
                    SqlType.REGPROC.oid(),
                    CommentTarget.ROUTINE,
                    SqlType.REGPROCEDURE.oid(),
                    CommentTarget.ROUTINE,
                    SqlType.REGOPER.oid(),
                    CommentTarget.OPERATOR,
                    SqlType.REGOPERATOR.oid(),
                    CommentTarget.OPERATOR,
                    SqlType.REGNAMESPACE.oid(),
                    CommentTarget.NAMESPACE,
                    SqlType.REGCONFIG.oid(),
                    CommentTarget.SEARCH_CONFIGURATION);

    private final List<Reference> found = new ArrayList<>();

    private References() {}

    /// See [CatalogObject#references].
    static List<Reference> of(CatalogObject object) {
        References out = new References();
        CommentTarget self = object.address();
        if (object instanceof CatalogObject.InSchema member) {
            out.add(self, new Reference.NamedSchema(member.schema()), Type.NORMAL);
        }
        switch (object) {
            case TableDescriptor table -> new TableReferences(table, out).addAll();
            case ViewDescriptor view -> out.ofView(view);
            case TypeDescriptor type -> out.ofType(type);
            case RoutineDescriptor routine -> out.ofRoutine(routine);
            case OperatorDescriptor operator -> {
                operator.operandTypes().forEach(type -> out.on(self, CommentTarget.TYPE, type));
                out.on(self, CommentTarget.TYPE, operator.resultType());
                out.on(self, CommentTarget.ROUTINE, operator.function());
            }
            case CastDescriptor cast -> {
                out.on(self, CommentTarget.TYPE, cast.source());
                out.on(self, CommentTarget.TYPE, cast.target());
                out.on(self, CommentTarget.ROUTINE, cast.function());
            }
            case SequenceDescriptor sequence ->
                    out.add(
                            self,
                            relation(sequence.ownerTable(), sequence.ownerColumn()),
                            Type.AUTOMATIC);
            case DatabaseDescriptor.Extension extension -> out.ofExtension(extension);
            case TextSearchDescriptor configuration -> {
                out.on(self, CommentTarget.NAMESPACE, configuration.namespace());
                configuration.mappings().stream()
                        .flatMap(mapping -> mapping.dictionaries().stream())
                        .distinct()
                        .forEach(oid -> out.on(self, Reference.DICTIONARY, oid));
            }
            case CatalogObject.InSchema other -> out.ofIds(other);
            default -> {}
        }
        return out.found;
    }

    /// Derives the references of any other kind from the ids and the SQL that it renumbers.
    private void ofIds(CatalogObject object) {
        CommentTarget self = object.address();
        object.renumbered(
                new IdMap() {
                    @Override
                    public long id(long oid) {
                        if (oid != object.oid()) {
                            on(self, Reference.ANY_CLASS, oid);
                        }
                        return oid;
                    }

                    @Override
                    public String expression(String sql) {
                        onExpression(self, sql);
                        return sql;
                    }

                    @Override
                    public String statement(String sql) {
                        add(self, new Reference.Sql(sql, true), Type.NORMAL);
                        return sql;
                    }

                    @Override
                    public SqlType type(SqlType type) {
                        onType(self, type, 0);
                        return type;
                    }
                });
    }

    private void ofView(ViewDescriptor view) {
        ofRowType(view.oid());
        ofRule(view.oid(), view.query());
        for (int i = 0; i < view.columns().size(); i++) {
            ViewDescriptor.ViewColumn column = view.columns().get(i);
            onType(relation(view.oid(), i + 1), column.type(), column.domain());
        }
        view.triggers().forEach(trigger -> ofTrigger(view.oid(), trigger));
    }

    void ofRowType(long relation) {
        add(address(CommentTarget.TYPE, relation), relation(relation, 0), Type.INTERNAL);
        add(
                address(CommentTarget.TYPE, relation + TableDescriptor.ARRAY_OID_OFFSET),
                address(CommentTarget.TYPE, relation),
                Type.INTERNAL);
    }

    void ofRule(long view, StoredQuery query) {
        CommentTarget rule = address(Reference.RULE, view);
        add(rule, relation(view, 0), Type.INTERNAL);
        targetsOf(query).forEach(target -> add(rule, target, Type.NORMAL));
    }

    void ofTrigger(long relation, TriggerDescriptor trigger) {
        CommentTarget self = address(CommentTarget.TRIGGER, trigger.oid());
        add(self, relation(relation, 0), Type.AUTOMATIC);
        add(self, relation(trigger.referencedTable(), 0), Type.AUTOMATIC);
        on(self, CommentTarget.ROUTINE, trigger.functionOid());
        trigger.columnIds().forEach(id -> add(self, relation(relation, id), Type.NORMAL));
        onExpression(self, trigger.expressionSql());
        onOrigin(self, trigger.origin(), relation);
    }

    private void ofType(TypeDescriptor type) {
        CommentTarget self = type.address();
        add(address(CommentTarget.TYPE, type.arrayOid()), self, Type.INTERNAL);
        if (type instanceof TypeDescriptor.CompositeType composite) {
            add(relation(composite.relationOid(), 0), self, Type.INTERNAL);
            for (SqlType.Field field : composite.fields()) {
                onType(
                        relation(composite.relationOid(), field.number()),
                        field.type(),
                        composite.domainOf(field.number()));
            }
            composite
                    .collations()
                    .forEach(each ->
                            onCollation(
                                    relation(composite.relationOid(), each.number()),
                                    each.collation()));
        } else if (type instanceof TypeDescriptor.RangeType range) {
            onType(self, range.subtype(), 0);
            on(self, CommentTarget.COLLATION, range.collation());
            on(self, CommentTarget.ROUTINE, range.difference());
        } else if (type instanceof TypeDescriptor.MultirangeType multirange) {
            add(self, address(CommentTarget.TYPE, multirange.range().oid()), Type.INTERNAL);
            embeds(self, multirange.range());
        } else if (type instanceof TypeDescriptor.DomainType domain) {
            onType(self, domain.type(), domain.domain());
            onCollation(self, domain.collation());
            onExpression(self, domain.defaultSql());
            for (CheckDescriptor check : domain.checks()) {
                CommentTarget constraint = address(CommentTarget.CONSTRAINT, check.oid());
                add(constraint, self, Type.AUTOMATIC);
                onExpression(constraint, check.expressionSql());
            }
        }
    }

    /// Names in a body that is a string are no references.
    private void ofRoutine(RoutineDescriptor routine) {
        CommentTarget self = routine.address();
        on(self, CommentTarget.TYPE, routine.typeOid());
        if (routine.isConstructor()) {
            add(self, address(CommentTarget.TYPE, routine.typeOid()), Type.INTERNAL);
        }
        for (RoutineDescriptor.Parameter parameter : routine.parameters()) {
            on(self, CommentTarget.TYPE, parameter.typeOid());
            onExpression(self, parameter.defaultSql());
        }
        if (routine.body() instanceof RoutineDescriptor.Standard body) {
            body.uses()
                    .forEach(use ->
                            add(
                                    self,
                                    new Id(Reference.ANY_CLASS, use.object(), use.column()),
                                    Type.NORMAL));
        } else if (routine.body() instanceof RoutineDescriptor.Aggregation steps) {
            on(self, CommentTarget.TYPE, steps.typeOid());
            on(self, CommentTarget.ROUTINE, steps.transitionFunction());
            on(self, CommentTarget.ROUTINE, steps.finalFunction());
            on(self, CommentTarget.ROUTINE, steps.combineFunction());
            on(self, CommentTarget.OPERATOR, steps.sortOperator());
        }
    }

    private void ofExtension(DatabaseDescriptor.Extension extension) {
        on(extension.address(), CommentTarget.NAMESPACE, extension.namespace());
        Installation installation = extension.installation();
        if (installation != null) {
            for (String required : installation.requires()) {
                add(extension.address(), new Reference.NamedExtension(required), Type.NORMAL);
            }
        }
        AvailableExtension.functionOids(extension)
                .forEach(oid -> ofMember(address(CommentTarget.ROUTINE, oid), extension));
        for (SqlType type : ExtensionTypes.ALL) {
            if (ExtensionTypes.extensionOf(type).equals(extension.name())) {
                ofMember(address(CommentTarget.TYPE, type.oid()), extension);
                add(
                        address(CommentTarget.TYPE, type.arrayOid()),
                        address(CommentTarget.TYPE, type.oid()),
                        Type.INTERNAL);
            }
        }
        if (AvailableExtension.of(extension) == AvailableExtension.UNACCENT) {
            ofMember(address(Reference.DICTIONARY, Dictionary.Unaccenting.OID), extension);
            ofMember(
                    address(Reference.TEMPLATE, AvailableExtension.UNACCENT_TEMPLATE_OID),
                    extension);
        } else if (AvailableExtension.of(extension) == AvailableExtension.BTREE_GIST) {
            GistClass.ALL.stream()
                    .filter(GistClass::isOfExtension)
                    .forEach(each ->
                            ofMember(address(Reference.OPERATOR_CLASS, each.oid()), extension));
        }
    }

    private void ofMember(CommentTarget member, DatabaseDescriptor.Extension extension) {
        on(member, CommentTarget.NAMESPACE, extension.namespace());
        add(member, extension.address(), Type.MEMBER);
    }

    /// Links a partition's copy of an index, constraint or trigger to its origin, unless that is 0.
    void onOrigin(CommentTarget copy, long origin, long partition) {
        if (origin != 0) {
            add(copy, address(copy.classOid(), origin), Type.PARTITION_PRIMARY);
            add(copy, relation(partition, 0), Type.PARTITION_SECONDARY);
        }
    }

    /// Adds the declared type of a value, which is `domain` unless that is 0.
    void onType(CommentTarget from, SqlType type, long domain) {
        on(from, CommentTarget.TYPE, domain == 0 ? type.oid() : domain);
        embeds(from, type);
    }

    void embeds(CommentTarget from, SqlType type) {
        if (!type.isArray()) {
            add(from, address(CommentTarget.TYPE, type.oid()), Type.EMBEDDED);
        }
        if (type.element() != null) {
            embeds(from, type.element());
        }
        type.fields().forEach(field -> embeds(from, field.type()));
    }

    void onCollation(CommentTarget from, @Nullable Collation collation) {
        if (collation != null) {
            on(from, CommentTarget.COLLATION, collation.oid());
        }
    }

    void onExpression(CommentTarget from, @Nullable String sql) {
        targetsOf(sql).forEach(target -> add(from, target, Type.NORMAL));
    }

    void on(CommentTarget from, long classOid, long oid) {
        add(from, address(classOid, oid), Type.NORMAL);
    }

    void add(CommentTarget from, CommentTarget to, Type type) {
        if (to.objectOid() != 0 && !isBuiltInType(to)) {
            add(from, new Id(to), type);
        }
    }

    void add(CommentTarget from, Target target, Type type) {
        found.add(new Reference(from, target, type));
    }

    static boolean isBuiltInType(CommentTarget address) {
        return address.classOid() == CommentTarget.TYPE
                && Types.builtIn((int) address.objectOid()) != null;
    }

    static CommentTarget address(long classOid, long oid) {
        return new CommentTarget(classOid, oid, 0);
    }

    static CommentTarget relation(long oid, int column) {
        return new CommentTarget(CommentTarget.RELATION, oid, column);
    }

    /// The targets of a stored expression, without the columns of its own table.
    public static List<Target> targetsOf(@Nullable String expression) {
        return expression != null
                        && (expression.contains(BoundSql.SCHEMA)
                                || AvailableExtension.mayBeCalledIn(expression))
                ? List.of(new Reference.Sql(expression, false))
                : List.of();
    }

    /// Returns whether a stored expression names a user's routine or operator.
    public static boolean namesRoutine(@Nullable String expression) {
        return expression != null
                && expression.contains(BoundSql.SCHEMA)
                && parse(new Reference.Sql(expression, false)).stream()
                        .anyMatch(target ->
                                target instanceof Id id
                                        && (id.address().classOid() == CommentTarget.ROUTINE
                                                || id.address().classOid()
                                                        == CommentTarget.OPERATOR));
    }

    /// The targets of a stored query. Unbound text has none, so a broken definition from an older release blocks no statement.
    public static List<Target> targetsOf(StoredQuery query) {
        List<Target> targets = new ArrayList<>();
        for (StoredQuery.Source source : query.sources()) {
            targets.add(new Id(Reference.ANY_CLASS, source.oid(), 0));
            source.columns().stream()
                    .filter(StoredQuery.SourceColumn::used)
                    .forEach(column ->
                            targets.add(new Id(Reference.ANY_CLASS, source.oid(), column.id())));
        }
        if (query.isBound()) {
            targets.add(new Reference.Sql(query.sql(), true));
        }
        return targets;
    }

    /// Parses bound SQL, and returns the ids and extensions that it names.
    public static Set<Target> parse(Reference.Sql sql) {
        Set<Target> targets = new LinkedHashSet<>();
        // A user's routine may have the name of an extension's function.
        Set<Node> routineCalls = Collections.newSetFromMap(new IdentityHashMap<>());
        Node tree =
                sql.isStatement()
                        ? Parser.parseStatement(sql.text())
                        : Parser.parseExpression(sql.text());
        Trees.walk(tree, node -> visit(node, targets, routineCalls));
        return targets;
    }

    private static void visit(Node node, Set<Target> targets, Set<Node> routineCalls) {
        BoundSql.Form form = BoundSql.read(node);
        if (form instanceof BoundSql.Value value) {
            targets.add(new Id(CommentTarget.TYPE, value.typeOid(), 0));
            Long classOid = OBJECT_TYPES.get(value.typeOid());
            if (classOid != null) {
                targets.add(new Id(classOid, (Long) value.decode(SqlType.REGCLASS), 0));
            } else if (value.typeOid() == SqlType.REGDICTIONARY.oid()) {
                addExtension(
                        AvailableExtension.owning(
                                ((Long) value.decode(SqlType.REGDICTIONARY)).intValue()),
                        targets);
            }
        } else if (form instanceof BoundSql.CompositeRow row) {
            targets.add(new Id(CommentTarget.TYPE, row.typeOid(), 0));
        } else if (form instanceof BoundSql.UserOperator use) {
            targets.add(new Id(CommentTarget.OPERATOR, use.oid(), 0));
        } else if (form instanceof BoundSql.UserCast(BoundSql.Conversion conversion, _)) {
            targets.add(new Id(CommentTarget.TYPE, conversion.typeOid(), 0));
            if (conversion.function() != 0) {
                targets.add(new Id(CommentTarget.ROUTINE, conversion.function(), 0));
            }
        } else if (form instanceof BoundSql.RoutineCall call) {
            targets.add(new Id(CommentTarget.ROUTINE, call.oid(), 0));
            routineCalls.add(call.call());
        } else if (node instanceof Expression.FunctionCall call && !routineCalls.contains(call)) {
            addExtension(AvailableExtension.neededBy(call.name().parts()), targets);
        } else if (node instanceof OperatorName name) {
            String extension = BoundSql.extensionOf(name);
            if (extension != null) {
                targets.add(new Reference.NamedExtension(extension));
            }
        } else if (node instanceof TypeName type && BoundSql.id(type.name()) >= 0) {
            targets.add(new Id(CommentTarget.TYPE, BoundSql.id(type.name()), 0));
        } else if (BoundSql.collationOid(node) >= 0) {
            targets.add(new Id(CommentTarget.COLLATION, BoundSql.collationOid(node), 0));
        } else if (node instanceof Expression.Accessor.Field field) {
            BoundSql.FieldId id = BoundSql.FieldId.parse(field.name());
            if (id != null) {
                targets.add(new Id(Reference.ANY_CLASS, id.typeOid(), 0));
                targets.add(new Id(Reference.ANY_CLASS, id.typeOid(), id.number()));
            }
        }
    }

    private static void addExtension(@Nullable AvailableExtension extension, Set<Target> targets) {
        if (extension != null) {
            targets.add(new Reference.NamedExtension(extension.sqlName()));
        }
    }

    /// Whether a constant of the type is a reference to an object.
    public static boolean namesObject(SqlType type) {
        return OBJECT_TYPES.containsKey(type.oid());
    }
}
