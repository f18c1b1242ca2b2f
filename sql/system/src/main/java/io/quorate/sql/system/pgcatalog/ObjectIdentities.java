package io.quorate.sql.system.pgcatalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.Routine;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.Subjects;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.Types;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `pg_identify_object` and `pg_describe_object`, for the catalogs that `pg_depend` and `pg_description` refer to.
public final class ObjectIdentities {
    private static final List<String> NO_PATH = List.of();

    private final CatalogNames names;
    private final ObjectIndex objects;
    private final Schema schema;

    /// All but the type are null if the object does not exist. Schema and name are unquoted.
    ///
    /// @param part null for an object that no other one contains
    private record Identity(
            String type,
            @Nullable String schema,
            @Nullable String name,
            @Nullable String text,
            @Nullable Part part) {
        Identity(
                String type,
                @Nullable String schema,
                @Nullable String name,
                @Nullable String text) {
            this(type, schema, name, text, null);
        }

        static Identity missing(String type) {
            return new Identity(type, null, null, null);
        }

        static Identity unqualified(String type, @Nullable String name) {
            return new Identity(type, null, name, quoted(name));
        }

        /// A constraint, trigger, rule or policy.
        static Identity on(String type, @Nullable String schema, String name, Relation relation) {
            return new Identity(
                    type,
                    schema,
                    null,
                    Identifiers.quote(name)
                            + " on "
                            + qualified(relation.schema(), relation.name()),
                    new Part(type.replace("table ", "") + " " + name + " on ", relation.oid(), 0));
        }
    }

    /// The description of a part: some words, and then the relation or column that has it.
    ///
    /// @param relation 0 if nothing follows the words
    private record Part(String words, long relation, int column) {}

    public ObjectIdentities(CatalogNames names) {
        this.names = names;
        this.objects = names.objects();
        this.schema = names.schema();
    }

    /// A record of type, schema, name and identity.
    public List<TypedDatum> identify(long catalog, long oid, int column) {
        Identity found = find(catalog, oid, column);
        return List.of(
                new TypedDatum(SqlType.TEXT, found.type()),
                new TypedDatum(SqlType.TEXT, quoted(found.schema())),
                new TypedDatum(SqlType.TEXT, quoted(found.name())),
                new TypedDatum(SqlType.TEXT, found.text()));
    }

    /// Returns a text such as `column n of table t`, or null if the object does not exist.
    public @Nullable String describe(long catalog, long oid, int column) {
        Identity found = find(catalog, oid, column);
        if (found.text() == null) {
            return null;
        }
        Part part = found.part();
        if (part != null) {
            return part.relation() == 0
                    ? part.words()
                    : part.words()
                            + describe(CommentTarget.RELATION, part.relation(), part.column());
        }
        if (catalog == CommentTarget.CAST && schema.object(oid) instanceof CastDescriptor cast) {
            return "cast from "
                    + names.nameOf(SqlType.REGTYPE, cast.source())
                    + " to "
                    + names.nameOf(SqlType.REGTYPE, cast.target());
        }
        return switch ((int) catalog) {
            case (int) CommentTarget.RELATION ->
                    column == 0
                            ? found.type() + " " + names.relationName(oid)
                            : "column "
                                    + columnName(oid, column)
                                    + " of "
                                    + describe(catalog, oid, 0);
            case (int) CommentTarget.TYPE -> "type " + names.nameOf(SqlType.REGTYPE, oid);
            case (int) CommentTarget.ROUTINE ->
                    "function " + names.nameOf(SqlType.REGPROCEDURE, oid);
            case (int) CommentTarget.OPERATOR ->
                    "operator " + names.nameOf(SqlType.REGOPERATOR, oid);
            default -> found.type() + " " + shownName(found);
        };
    }

    /// Returns the name, with its schema unless that is searched.
    private @Nullable String shownName(Identity found) {
        String namespace = found.schema();
        if (namespace == null) {
            return found.name();
        }
        return namespace.equals(Schema.PG_CATALOG) || names.searchPath().contains(namespace)
                ? quoted(found.name())
                : found.text();
    }

    private Identity find(long catalog, long oid, int column) {
        return switch ((int) catalog) {
            case (int) CommentTarget.RELATION -> relation(oid, column);
            case (int) CommentTarget.TYPE -> type(oid);
            case (int) CommentTarget.ROUTINE -> routine(oid);
            case (int) CommentTarget.OPERATOR -> operator(oid);
            case (int) CommentTarget.CAST -> cast(oid);
            case (int) CommentTarget.CONSTRAINT -> constraint(oid);
            case (int) CommentTarget.TRIGGER -> trigger(oid);
            case (int) CommentTarget.POLICY -> policy(oid);
            case (int) CommentTarget.COLLATION ->
                    of(CatalogKind.COLLATION, Collations.byOid(oid, schema));
            case (int) Oids.PG_ATTRDEF -> columnDefault(oid);
            case (int) Oids.PG_REWRITE -> rule(schema.relation(oid));
            case (int) CommentTarget.NAMESPACE ->
                    Identity.unqualified("schema", Oids.schemaName(schema, oid));

            case (int) CommentTarget.DATABASE ->
                    of(CatalogKind.DATABASE, schema.catalog().database(oid));
            case (int) Oids.PG_LANGUAGE ->
                    Identity.unqualified("language", Oids.LANGUAGES.get(oid));
            case (int) CommentTarget.ROLE -> Identity.unqualified("role", names.roleName(oid));
            default -> other(catalog, oid);
        };
    }

    private Identity other(long catalog, long oid) {
        for (TextSearchKind kind : TextSearchKind.values()) {
            if (kind.catalogOid() == catalog) {
                TextSearchObject found = new TextSearchCatalog(schema).byOid(kind, oid);
                return found == null
                        ? Identity.missing(kind.noun())
                        : new Identity(
                                kind.noun(),
                                found.schema(),
                                found.name(),
                                qualified(found.schema(), found.name()));
            }
        }
        for (CatalogKind kind : CatalogKind.ALL) {
            if (kind.classOid() == catalog) {
                return of(kind, schema.object(oid));
            }
        }
        throw new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "objects of class " + catalog + " cannot be identified");
    }

    private static Identity rule(@Nullable Relation view) {
        return view == null || view.kind().equals("table")
                ? Identity.missing("rule")
                : Identity.on("rule", null, "_RETURN", view);
    }

    private static Identity of(CatalogKind kind, @Nullable CatalogObject found) {
        if (found == null || found.catalogKind() != kind) {
            return Identity.missing(kind.noun());
        }
        return found instanceof CatalogObject.InSchema member
                ? new Identity(
                        kind.noun(),
                        member.schema(),
                        member.name(),
                        qualified(member.schema(), member.name()))
                : Identity.unqualified(kind.noun(), found.name());
    }

    private Identity relation(long oid, int column) {
        Relation relation = schema.relation(oid);
        ObjectIndex.Named named = objects.relation(oid);
        if (named == null) {
            return Identity.missing("relation");
        }
        String type =
                schema.sequence(oid) != null
                        ? "sequence"
                        : objects.index(oid) != null
                                ? "index"
                                : relation != null
                                        ? relation.kind()
                                        : schema.typeWithPart(oid) != null
                                                ? "composite type"
                                                : isSystemTable(oid) ? "table" : "view";
        String text = qualified(named.schema(), named.name());
        if (column == 0) {
            return new Identity(type, named.schema(), named.name(), text);
        }
        String name = columnName(oid, column);
        return name == null
                ? Identity.missing(type + " column")
                : new Identity(
                        type + " column",
                        named.schema(),
                        named.name(),
                        text + "." + Identifiers.quote(name));
    }

    private boolean isSystemTable(long oid) {
        SystemView view = schema.systemView(oid);
        return view != null && view.traits().isTable();
    }

    private @Nullable String columnName(long oid, int number) {
        if (schema.typeWithPart(oid) instanceof TypeDescriptor.CompositeType composite) {
            return composite.fields().stream()
                    .filter(each -> each.number() == number)
                    .map(SqlType.Field::name)
                    .findAny()
                    .orElse(null);
        }
        if (schema.relation(oid) instanceof ViewDescriptor view) {
            return number >= 1 && number <= view.columns().size()
                    ? view.columns().get(number - 1).name()
                    : null;
        }
        TableDescriptor table = objects.schema().table(oid);
        return table == null
                ? null
                : table.visibleColumns().stream()
                        .filter(each -> each.id() == number)
                        .map(ColumnDescriptor::name)
                        .findAny()
                        .orElse(null);
    }

    private Identity type(long oid) {
        String text = RoutineTypes.format(oid, schema, NO_PATH);
        TypeDescriptor element = schema.typeOfElements(oid);
        if (element != null) {
            return new Identity("type", element.schema(), schema.arrayNameOf(element), text);
        }
        TypeDescriptor made = schema.typeOrRowType(oid);
        if (made != null) {
            return new Identity("type", made.schema(), made.name(), text);
        }
        SqlType type = Types.builtIn((int) oid);
        return type != null
                ? new Identity("type", Schema.PG_CATALOG, type.name(), identityOfType(oid))
                : Identity.missing("type");
    }

    /// Qualified, unless SQL has a keyword for it.
    private String identityOfType(long oid) {
        String text = RoutineTypes.format(oid, schema, NO_PATH);
        SqlType type = Types.builtIn((int) oid);
        SqlType scalar = type != null && type.kind() == TypeKind.ARRAY ? type.element() : type;
        return scalar == null
                ? text
                : switch (scalar.kind()) {
                    case BOOL,
                            INT2,
                            INT4,
                            INT8,
                            FLOAT4,
                            FLOAT8,
                            NUMERIC,
                            VARCHAR,
                            BPCHAR,
                            BIT,
                            VARBIT ->
                            text;
                    case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ, INTERVAL -> text;
                    default -> Schema.PG_CATALOG + "." + text;
                };
    }

    private Identity routine(long oid) {
        RoutineDescriptor routine = schema.routine(oid);
        if (routine != null) {
            return routine(
                    routine.kind().noun(), routine.schema(), routine.name(), routine.inputTypes());
        }
        Routine builtIn = names.routines().builtIn(oid);
        ExtensionFunction member = ExtensionFunction.find(oid, schema);
        return builtIn != null
                ? routine(
                        builtIn instanceof AggregateFunction ? "aggregate" : "function",
                        member == null ? Schema.PG_CATALOG : member.namespace(),
                        builtIn.name(),
                        builtIn.argumentTypes().stream().map(each -> (long) each.oid()).toList())
                : Identity.missing("routine");
    }

    private Identity routine(String type, String namespace, String name, List<Long> inputs) {
        String types = inputs.stream().map(this::identityOfType).collect(Collectors.joining(","));
        return new Identity(type, namespace, null, qualified(namespace, name) + "(" + types + ")");
    }

    private Identity operator(long oid) {
        OperatorDescriptor found = new OperatorNames(names).byOid(oid);
        return found == null
                ? Identity.missing("operator")
                : new Identity(
                        "operator",
                        found.schema(),
                        null,
                        found.qualifiedName()
                                + OperatorDescriptor.formatOperands(
                                        found.operandTypes(), this::identityOfType));
    }

    private Identity cast(long oid) {
        return schema.object(oid) instanceof CastDescriptor cast
                ? new Identity(
                        "cast",
                        null,
                        null,
                        "(%s AS %s)"
                                .formatted(
                                        identityOfType(cast.source()),
                                        identityOfType(cast.target())))
                : Identity.missing("cast");
    }

    private Identity constraint(long oid) {
        var check = objects.check(oid);
        if (check != null) {
            return constraint(check.table(), check.part().name());
        }
        var notNull = objects.notNull(oid);
        if (notNull != null) {
            return constraint(notNull.table(), notNull.part().name());
        }
        var key = objects.foreignKey(oid);
        if (key != null) {
            return constraint(key.table(), key.part().name());
        }
        var index = objects.index(oid);
        String name = index == null ? null : IndexFamily.constraintName(index.part());
        if (index != null && name != null) {
            return constraint(index.table(), name);
        }
        if (schema.typeWithPart(oid) instanceof TypeDescriptor.DomainType domain) {
            for (CheckDescriptor each : domain.checks()) {
                if (each.oid() == oid) {
                    return new Identity(
                            "domain constraint",
                            domain.schema(),
                            null,
                            Identifiers.quote(each.name())
                                    + " on "
                                    + qualified(domain.schema(), domain.name()),
                            new Part("constraint " + each.name(), 0, 0));
                }
            }
        }
        return Identity.missing("constraint");
    }

    private static Identity constraint(TableDescriptor table, String name) {
        return Identity.on("table constraint", table.schema(), name, table);
    }

    private Identity trigger(long oid) {
        for (TableDescriptor table : TriggerFamily.withTriggers(Subjects.holderOf(schema, oid))) {
            for (TriggerDescriptor trigger : table.triggers()) {
                if (trigger.oid() == oid) {
                    return Identity.on("trigger", null, trigger.name(), table);
                }
            }
        }
        return Identity.missing("trigger");
    }

    private Identity policy(long oid) {
        for (TableDescriptor table : schema.tables()) {
            for (PolicyDescriptor policy : table.rowSecurity().policies()) {
                if (policy.oid() == oid) {
                    return Identity.on("policy", null, policy.name(), table);
                }
            }
        }
        return Identity.missing("policy");
    }

    private Identity columnDefault(long oid) {
        for (TableDescriptor table : schema.tables()) {
            for (ColumnDescriptor column : table.visibleColumns()) {
                if (ClassFamily.hasDefault(column)
                        && Oids.columnDefault(table.oid(), column.id()) == oid) {
                    return new Identity(
                            "default value",
                            null,
                            null,
                            "for " + relation(table.oid(), column.id()).text(),
                            new Part("default value for ", table.oid(), column.id()));
                }
            }
        }
        return Identity.missing("default value");
    }

    private static String qualified(String namespace, String name) {
        return Identifiers.quote(List.of(namespace, name));
    }

    private static @Nullable String quoted(@Nullable String name) {
        return name == null ? null : Identifiers.quote(name);
    }
}
