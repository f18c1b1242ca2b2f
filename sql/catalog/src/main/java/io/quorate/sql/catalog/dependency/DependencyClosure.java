package io.quorate.sql.catalog.dependency;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// All catalog objects that the results of stored expressions can depend on, directly or through
/// each other. This is the only walk of those dependencies: [DefinitionFingerprint] says whether the objects
/// have changed, and [Dependents] finds the tables that a change can reach.
public final class DependencyClosure {
    /// The operators that most bodies apply to built-in types.
    private static final Pattern COMMON_OPERATOR = Pattern.compile("[-+*/<>=!|]{1,2}");

    /// The words by which code lists the labels of an enum, or learns that a type refuses a value.
    private static final Pattern TYPE_INSPECTION =
            Pattern.compile(
                    "enum_|pg_enum|pg_input_|\\b(exception|execute|json_(value|query|table))\\b",
                    Pattern.CASE_INSENSITIVE);

    private final Schema schema;
    private final boolean followsReads;
    private final boolean guesses;
    private final Set<Member> members = new LinkedHashSet<>();
    private final Map<Long, CatalogObject> objects = new LinkedHashMap<>();
    private final Deque<Member> pending = new ArrayDeque<>();

    /// The casts and common operators that a quoted body uses if it has values of their types.
    private final Map<CatalogObject, List<Long>> candidates = new LinkedHashMap<>();

    /// The oids of the objects that a quoted body finds by their names.
    private final Set<Long> named = new HashSet<>();

    /// The schemas in which quoted bodies find names through their caller's `search_path`.
    private final Set<String> searched = new LinkedHashSet<>();

    private boolean hasQuotedBody;
    private boolean inspectsTypes;

    /// Whether a routine computes names with EXECUTE, and so may use any routine or type.
    private boolean isOpen;

    /// A use of an object.
    ///
    /// @param field the number of the only field that is used; 0 for the whole object
    /// @param isRead whether a relation's rows are read. Otherwise it stands for its row type
    record Member(long oid, int field, boolean isRead) {}

    private DependencyClosure(Schema schema, boolean followsReads, boolean guesses) {
        this.guesses = guesses;
        this.schema = schema;
        this.followsReads = followsReads;
    }

    /// Returns the closure of a computation. Only that of an index has the relations that its
    /// routines read: stored rows need not agree with such a routine, whatever the definitions are.
    public static DependencyClosure of(Computation computation, Schema schema) {
        return of(computation, schema, true);
    }

    /// @param guesses whether an unqualified name in a quoted body may be in any schema. Every role
    ///     with a schema of its own can add objects to such a closure
    static DependencyClosure of(Computation computation, Schema schema, boolean guesses) {
        DependencyClosure closure =
                new DependencyClosure(
                        schema, computation.kind() == Computation.Kind.INDEX, guesses);
        closure.addInputs(computation);
        closure.addTargets(References.targetsOf(computation.sql()));
        return closure.complete();
    }

    /// Returns the closure of some objects, which has them too.
    public static DependencyClosure ofObjects(Collection<Long> oids, Schema schema) {
        DependencyClosure closure = new DependencyClosure(schema, true, true);
        oids.forEach(closure::addWhole);
        return closure.complete();
    }

    /// Lists the schemas that the quoted bodies behind a table's computations need in `search_path`.
    /// Only the table's schema, those of the bodies and `public` count.
    public static Set<String> schemasSearchedBy(TableDescriptor table, Schema schema) {
        Set<String> schemas = new LinkedHashSet<>();
        for (Computation each : Computation.in(table, schema)) {
            if (of(each, schema, true).searched.contains(table.schema())) {
                schemas.add(table.schema());
            }
            schemas.addAll(of(each, schema, false).searched);
        }
        return schemas;
    }

    public Collection<CatalogObject> objects() {
        return objects.values();
    }

    /// Returns the closure itself, or if it is open, one that has all routines and types too.
    public DependencyClosure closed() {
        if (isOpen) {
            schema.routines().forEach(routine -> addWhole(routine.oid()));
            schema.types().forEach(type -> addWhole(type.oid()));
            named.addAll(objects.keySet());
        }
        return complete();
    }

    public boolean hasRoutine() {
        return objects().stream().anyMatch(RoutineDescriptor.class::isInstance);
    }

    /// Whether its code may see which labels an enum has, or which values a domain admits.
    boolean inspectsTypes() {
        return inspectsTypes;
    }

    /// Whether all code in the closure belongs to roles that have the privileges of `role`. Running
    /// it as that role then gives its authors nothing.
    public boolean isTrustedBy(long role) {
        return objects().stream()
                .filter(DependencyClosure::hasCode)
                .allMatch(each -> Principal.of(schema, each.ownerIn(schema)).hasPrivilegesOf(role));
    }

    private static boolean hasCode(CatalogObject object) {
        return (object instanceof RoutineDescriptor routine && !routine.isConstructor())
                || (object instanceof TypeDescriptor.DomainType domain
                        && !domain.checks().isEmpty())
                || object instanceof ViewDescriptor;
    }

    Schema schema() {
        return schema;
    }

    boolean isFoundByName(CatalogObject object) {
        return named.contains(object.oid());
    }

    Set<Member> members() {
        return members;
    }

    CatalogObject object(Member member) {
        return Check.present(objects.get(member.oid()), "each member has an object");
    }

    /// Adds the types of the values that a computation takes whole. An access to a field names the
    /// field itself.
    private void addInputs(Computation computation) {
        Map<String, SqlType> inputs = new HashMap<>();
        if (computation.definer() instanceof TypeDescriptor domain) {
            inputs.put("value", domain.type());
        }
        RowField.of(computation.definer(), schema)
                .forEach(each -> inputs.put(each.name(), each.type()));
        inputs.values().removeIf(type -> type.oid() < SqlType.FIRST_USER_OID);
        if (inputs.isEmpty() && !computation.sql().contains(BoundSql.SCHEMA)) {
            return;
        }
        Set<Node> accessed = Collections.newSetFromMap(new IdentityHashMap<>());
        Trees.walk(
                Parser.parseExpression(computation.sql()),
                node -> {
                    if (node instanceof Expression.Indirection access
                            && access.accessors().getFirst()
                                    instanceof Expression.Accessor.Field field
                            && BoundSql.FieldId.parse(field.name()) != null) {
                        accessed.add(access.base());
                    } else if (node instanceof Expression.ColumnReference column) {
                        SqlType type = inputs.get(column.last());
                        if (type != null && !accessed.contains(column)) {
                            addWhole(type.oid());
                        }
                    } else if (BoundSql.read(node) instanceof BoundSql.OwnRow) {
                        addWhole(computation.definer().oid());
                    }
                });
    }

    private DependencyClosure complete() {
        do {
            while (!pending.isEmpty()) {
                Cancellation.step();
                follow(pending.remove());
            }
            candidates.forEach((candidate, types) -> {
                if (types.stream().allMatch(this::hasType)) {
                    addWhole(candidate.oid());
                }
            });
        } while (!pending.isEmpty());
        return this;
    }

    private boolean hasType(long oid) {
        return oid < SqlType.FIRST_USER_OID || objects.containsKey(elementOf(oid));
    }

    /// Adds what a member uses. A new kind of object has to state that here.
    private void follow(Member member) {
        CatalogObject object = object(member);
        for (RowField field : RowField.of(object, schema)) {
            if (member.field() == 0 || member.field() == field.number()) {
                addWhole(field.type().oid());
                // The checks of a domain run when a row is built, and not when it is read.
                addWhole(member.field() == 0 && !member.isRead() ? field.domain() : 0);
            }
        }
        List<Reference.Target> targets =
                switch (object.catalogKind()) {
                    case TYPE ->
                            switch (object) {
                                case TypeDescriptor.CompositeType _ -> List.of();
                                case TypeDescriptor.DomainType domain ->
                                        targetsOf(domain.withDefault(null));
                                default -> targetsOf(object);
                            };
                    case ROUTINE -> followBody((RoutineDescriptor) object);
                    case OPERATOR, CAST -> targetsOf(object);
                    case VIEW ->
                            member.isRead()
                                    ? followQuery(((ViewDescriptor) object).query())
                                    : List.of();
                    case TABLE,
                            SEQUENCE,
                            COLLATION,
                            TEXT_SEARCH_CONFIGURATION,
                            EXTENSION,
                            SCHEMA,
                            DATABASE,
                            ROLE,
                            PUBLICATION,
                            SUBSCRIPTION,
                            EXTENSION_PACKAGE ->
                            List.of();
                };
        addTargets(targets);
    }

    /// Adds what a routine's body uses, and returns the routine's other targets.
    private List<Reference.Target> followBody(RoutineDescriptor routine) {
        if (routine.body() instanceof RoutineDescriptor.Standard body && body.isBound()) {
            body.statements().forEach(statement -> addTargets(followQuery(statement)));
            return targetsOf(
                    routine.withBody(new RoutineDescriptor.Source(RoutineDescriptor.SQL, "")));
        }
        if (routine.body() instanceof RoutineDescriptor.Source source && !routine.isConstructor()) {
            inspectsTypes |= TYPE_INSPECTION.matcher(source.text()).find();
            followNames(new QuotedBody(routine, source.text(), schema, guesses));
        }
        return targetsOf(routine);
    }

    /// Adds the relations that a query reads, and returns the query's other targets.
    private List<Reference.Target> followQuery(StoredQuery query) {
        inspectsTypes |= TYPE_INSPECTION.matcher(query.sql()).find();
        query.sources().forEach(source -> add(source.oid(), 0, true));
        return query.isBound() ? List.of(new Reference.Sql(query.sql(), true)) : List.of();
    }

    private void followNames(QuotedBody body) {
        isOpen |= body.isDynamic();
        searched.addAll(body.searched());
        for (CatalogObject used : body.used()) {
            named.add(used.oid());
            if (used instanceof OperatorDescriptor operator
                    && COMMON_OPERATOR.matcher(operator.name()).matches()) {
                candidates.put(operator, operator.operandTypes());
            } else {
                addWhole(used.oid());
            }
        }
        for (CatalogObject relation : body.read()) {
            RowField.of(relation, schema).stream()
                    .filter(field -> body.names(field.name()))
                    .forEach(field -> add(relation.oid(), field.number(), true));
        }
        if (!hasQuotedBody) {
            hasQuotedBody = true;
            for (CatalogObject each : schema.all(CatalogKind.CAST)) {
                CastDescriptor cast = (CastDescriptor) each;
                candidates.put(cast, List.of(cast.source(), cast.target()));
            }
        }
    }

    private static List<Reference.Target> targetsOf(CatalogObject object) {
        return object.references().stream().map(Reference::target).toList();
    }

    private void addTargets(List<Reference.Target> targets) {
        for (Reference.Target target : targets) {
            if (target instanceof Reference.Sql sql) {
                // An access to a field also lists its type, which it does not use whole.
                addTargets(
                        References.parse(sql).stream()
                                .filter(each ->
                                        !(each instanceof Reference.Id(CommentTarget to)
                                                && to.classOid() == Reference.ANY_CLASS
                                                && to.subId() == 0))
                                .toList());
            } else if (target instanceof Reference.Id(CommentTarget to)) {
                add(to.objectOid(), to.subId(), to.classOid() == CommentTarget.RELATION);
            }
        }
    }

    private void addWhole(long oid) {
        add(oid, 0, false);
    }

    private void add(long oid, int field, boolean isRead) {
        CatalogObject object =
                oid < SqlType.FIRST_USER_OID || (isRead && !followsReads)
                        ? null
                        : schema.object(elementOf(oid));
        if (object != null) {
            Member member = new Member(object.oid(), field, isRead);
            objects.put(object.oid(), object);
            if (members.add(member)) {
                pending.add(member);
            }
        }
    }

    /// Returns the oid of an array type's elements, and any other oid as it is.
    private long elementOf(long oid) {
        TypeDescriptor element = schema.typeOfElements(oid);
        return element == null ? oid : element.oid();
    }
}
