package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Derived;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.stored.Dependencies;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.collation.Collation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// pg_depend and pg_rewrite. pg_dump orders its output by them. As in PostgreSQL, nothing is listed as
/// depending on a built-in type or function. A view depends on others through its rule, which has its oid.
public final class DependFamily {

    // The values of deptype.
    private static final String NORMAL = "n";
    private static final String AUTOMATIC = "a";
    private static final String INTERNAL = "i";
    private static final String MEMBER = "e";
    private static final String PARTITION_PRIMARY = "P";
    private static final String PARTITION_SECONDARY = "S";

    private final Schema schema;
    private final Definitions definitions;
    private final Map<String, Long> namespaces;
    private final Set<Edge> edges = new LinkedHashSet<>();

    /// @param catalog the oid of the system catalog that lists the object
    /// @param column 0 for the whole object
    private record Address(long catalog, long oid, int column) {}

    private record Edge(Address from, Address to, String type) {}

    private DependFamily(Schema schema, Definitions definitions) {
        this.schema = schema;
        this.definitions = definitions;
        namespaces = Oids.schemas(schema);
    }

    public static void register(Contents contents) {
        contents.ofDefinitions(
                Schema.PG_CATALOG,
                "pg_depend",
                (schema, definitions, rows) -> new DependFamily(schema, definitions).fill(rows));
        contents.ofSchema(Schema.PG_CATALOG, "pg_rewrite", DependFamily::rules);
    }

    private static void rules(Schema schema, RowSet rows) {
        for (Derived view : schema.derived()) {
            rows.row()
                    .set("oid", view.oid())
                    .set("rulename", "_RETURN")
                    .set("ev_class", view.oid())
                    .set("ev_type", "1")
                    .set("ev_enabled", "O")
                    .set("is_instead", true)
                    .set("ev_qual", "<>")
                    .set("ev_action", view.query().sql());
        }
    }

    private void fill(RowSet rows) {
        for (DatabaseDescriptor.Extension extension : schema.database().extensions()) {
            inSchema(
                    new Address(CommentTarget.EXTENSION, extension.oid(), 0),
                    AvailableExtension.schemaOf(extension, schema));
        }
        for (TypeDescriptor.ExtensionType provided : AvailableExtension.typesIn(schema)) {
            ofType(provided);
            add(
                    type(provided.oid()),
                    new Address(CommentTarget.EXTENSION, provided.extension().oid(), 0),
                    MEMBER);
        }
        ofUnaccent(new TextSearchCatalog(schema));
        schema.database().searchConfigurations().forEach(this::ofSearchConfiguration);
        schema.collations()
                .forEach(each ->
                        inSchema(
                                new Address(CommentTarget.COLLATION, each.oid(), 0),
                                each.schema()));
        schema.types().forEach(this::ofType);
        ListedTable.all(schema).forEach(this::ofTable);
        schema.sequences().forEach(this::ofSequence);
        schema.derived().forEach(this::ofView);
        schema.routines().forEach(this::ofRoutine);
        for (Edge edge : edges) {
            rows.row()
                    .set("classid", edge.from().catalog())
                    .set("objid", edge.from().oid())
                    .set("objsubid", edge.from().column())
                    .set("refclassid", edge.to().catalog())
                    .set("refobjid", edge.to().oid())
                    .set("refobjsubid", edge.to().column())
                    .set("deptype", edge.type());
        }
    }

    private void ofSearchConfiguration(TextSearchDescriptor configuration) {
        Address self = new Address(CommentTarget.SEARCH_CONFIGURATION, configuration.oid(), 0);
        inSchema(self, configuration.schemaIn(schema));
        if (configuration.uses(Dictionary.Unaccenting.OID)) {
            add(
                    self,
                    new Address(
                            TextSearchKind.DICTIONARY.catalogOid(), Dictionary.Unaccenting.OID, 0),
                    NORMAL);
        }
    }

    private void ofUnaccent(TextSearchCatalog catalog) {
        DatabaseDescriptor.Extension extension = catalog.unaccent();
        if (extension == null) {
            return;
        }
        for (TextSearchObject member : catalog.ofUnaccent()) {
            Address self = new Address(member.kind().catalogOid(), member.oid(), 0);
            inSchema(self, member.schema());
            add(self, new Address(CommentTarget.EXTENSION, extension.oid(), 0), MEMBER);
        }
    }

    private void ofType(TypeDescriptor type) {
        Address self = type(type.oid());
        inSchema(self, type.schema());
        add(type(type.arrayOid()), self, INTERNAL);
        if (type instanceof TypeDescriptor.CompositeType composite) {
            add(relation(composite.relationOid(), 0), self, INTERNAL);
            for (SqlType.Field field : composite.fields()) {
                long domain = composite.domainOf(field.number());
                onType(
                        relation(composite.relationOid(), field.number()),
                        domain == 0 ? field.type().oid() : domain);
            }
        } else if (type instanceof TypeDescriptor.DomainType domain) {
            onType(self, domain.domain() == 0 ? domain.type().oid() : domain.domain());
            onCollation(self, domain.collation());
            onTargets(self, Dependencies.of(domain.defaultSql(), schema));
            for (CheckDescriptor check : domain.checks()) {
                add(constraint(check.oid()), self, AUTOMATIC);
                onTargets(constraint(check.oid()), Dependencies.of(check.expressionSql(), schema));
            }
        }
    }

    private void ofTable(ListedTable listed) {
        TableDescriptor table = listed.table();
        Address self = relation(table.oid(), 0);
        inSchema(self, table.schema());
        TablePart part = listed.part();
        if (part == null) {
            add(type(table.oid()), self, INTERNAL);
            add(type(table.oid() + TableDescriptor.ARRAY_OID_OFFSET), type(table.oid()), INTERNAL);
        }
        Inheritance inheritance = listed.inheritance();
        inheritance
                .parents()
                .forEach(parent ->
                        add(
                                self,
                                relation(parent, 0),
                                inheritance.isPartition() ? AUTOMATIC : NORMAL));
        inheritance.keys().forEach(key -> onTargets(self, Dependencies.of(key, schema)));
        for (ColumnDescriptor column : table.visibleColumns()) {
            Address address = relation(table.oid(), column.id());
            onType(address, column.domain() == 0 ? column.type().oid() : column.domain());
            onCollation(address, column.collation());
            if (ClassFamily.hasDefault(column)) {
                Address value =
                        new Address(
                                Oids.PG_ATTRDEF, Oids.columnDefault(table.oid(), column.id()), 0);
                add(value, address, column.isGenerated() ? INTERNAL : AUTOMATIC);
                ofExpression(
                        value,
                        column.defaultSql(),
                        table,
                        column.isGenerated() ? List.of(NORMAL) : List.of());
            }
        }
        ClassFamily.visibleIndexes(table).forEach(index -> ofIndex(index, listed));
        for (CheckDescriptor check : table.checks()) {
            if (!ofExpression(
                    constraint(check.oid()),
                    check.expressionSql(),
                    table,
                    List.of(AUTOMATIC, NORMAL))) {
                add(constraint(check.oid()), self, AUTOMATIC);
            }
        }
        for (PolicyDescriptor policy : table.rowSecurity().policies()) {
            Address address = new Address(CommentTarget.POLICY, policy.oid(), 0);
            add(address, self, AUTOMATIC);
            Set<Dependencies.Target> targets = Dependencies.of(policy, schema);
            targets.remove(new Dependencies.Target(table.oid(), 0));
            onTargets(address, targets);
        }
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            Address address = constraint(key.oid());
            key.columnIds().forEach(id -> add(address, relation(table.oid(), id), AUTOMATIC));
            key.referencedColumnIds()
                    .forEach(id -> add(address, relation(key.referencedTable(), id), NORMAL));
            add(address, relation(key.referencedIndex(), 0), NORMAL);
            onParent(address, listed);
        }
    }

    private void ofIndex(IndexDescriptor index, ListedTable listed) {
        TableDescriptor table = listed.table();
        Address self = relation(index.oid(), 0);
        boolean isConstraint = IndexFamily.constraintName(index) != null;
        Address owner = isConstraint ? constraint(index.oid()) : self;
        if (isConstraint) {
            add(self, owner, INTERNAL);
            onParent(owner, listed);
        }
        onParent(self, listed);
        index.collations().forEach(collation -> onCollation(self, collation));
        for (ColumnDescriptor column : table.columnsOf(index)) {
            if (column.isHidden()) {
                ofExpression(owner, column.defaultSql(), table, List.of(AUTOMATIC));
            } else {
                add(owner, relation(table.oid(), column.id()), AUTOMATIC);
            }
        }
        if (table.columnsOf(index).stream().allMatch(ColumnDescriptor::isHidden)) {
            add(owner, relation(table.oid(), 0), AUTOMATIC);
        }
        ofExpression(owner, IndexFamily.predicate(table, index), table, List.of(AUTOMATIC));
    }

    /// For an index or constraint that a partition inherits.
    private void onParent(Address inherited, ListedTable listed) {
        ListedTable.Origin origin = listed.origins().get(inherited.oid());
        if (origin != null) {
            add(inherited, new Address(inherited.catalog(), origin.parent(), 0), PARTITION_PRIMARY);
            add(inherited, relation(listed.table().oid(), 0), PARTITION_SECONDARY);
        }
    }

    private void ofSequence(SequenceDescriptor sequence) {
        Address self = relation(sequence.oid(), 0);
        inSchema(self, sequence.schema());
        TableDescriptor owner = schema.table(sequence.ownerTable());
        if (owner != null) {
            add(
                    self,
                    relation(owner.oid(), sequence.ownerColumn()),
                    sequence.isIdentityOf(owner) ? INTERNAL : AUTOMATIC);
        }
    }

    private void ofRoutine(RoutineDescriptor routine) {
        Address self = new Address(CommentTarget.ROUTINE, routine.oid(), 0);
        inSchema(self, routine.schema());
        Set<Dependencies.Target> targets = new LinkedHashSet<>(Dependencies.of(routine, schema));
        for (long oid : routine.referencedOids()) {
            if (schema.table(oid) != null && targets.remove(new Dependencies.Target(oid, 0))) {
                onType(self, oid);
            }
        }
        for (Dependencies.Target target : List.copyOf(targets)) {
            TableDescriptor table = schema.tableWithPart(target.oid());
            IndexDescriptor index = table == null ? null : table.index(target.oid());
            if (index != null && index.constraint() != null) {
                targets.remove(target);
                add(self, constraint(index.oid()), NORMAL);
            }
        }
        onTargets(self, targets);
    }

    private void ofView(Derived view) {
        Address self = relation(view.oid(), 0);
        Address rule = new Address(Oids.PG_REWRITE, view.oid(), 0);
        inSchema(self, view.relation().schema());
        add(rule, self, INTERNAL);
        if (view.relation() instanceof ViewDescriptor plain) {
            for (int i = 0; i < plain.columns().size(); i++) {
                onType(relation(view.oid(), i + 1), plain.columns().get(i).type().oid());
            }
        }
        onTargets(rule, Dependencies.of(view.query(), schema));
        for (StoredQuery.Source source : view.query().sources()) {
            TableDescriptor table = schema.table(source.oid());
            if (table != null
                    && Sources.exist(view.query(), schema)
                    && definitions.stored().reliesOnKey(view.query(), table)) {
                add(rule, constraint(table.primary().oid()), NORMAL);
            }
        }
    }

    /// @param ofColumns the kinds of dependency on each column that it names
    /// @return whether it names a column
    private boolean ofExpression(
            Address from, @Nullable String sql, TableDescriptor table, List<String> ofColumns) {
        onTargets(from, Dependencies.of(sql, schema));
        if (sql == null || ofColumns.isEmpty()) {
            return false;
        }
        Set<String> names = StoredExpressions.columns(Parser.parseExpression(sql));
        for (String name : names) {
            ColumnDescriptor column = table.column(name);
            if (column != null) {
                ofColumns.forEach(kind -> add(from, relation(table.oid(), column.id()), kind));
            }
        }
        return !names.isEmpty();
    }

    /// A dependency on a column stands for that on its relation.
    private void onTargets(Address from, Set<Dependencies.Target> targets) {
        for (Dependencies.Target target : targets) {
            long oid = target.oid();
            if (definitions.names().objects().relation(oid) != null && oid >= Oids.FIRST_ASSIGNED) {
                if (target.column() > 0
                        || targets.stream()
                                .noneMatch(other -> other.oid() == oid && other.column() > 0)) {
                    add(from, relation(oid, target.column()), NORMAL);
                }
            } else if (target.column() > 0
                    && schema.type(oid) instanceof TypeDescriptor.CompositeType composite) {
                add(from, relation(composite.relationOid(), target.column()), NORMAL);
            } else if (schema.database().extensions().stream()
                    .anyMatch(each -> each.oid() == oid)) {
                add(from, new Address(CommentTarget.EXTENSION, oid, 0), NORMAL);
            } else if (schema.searchConfiguration(oid) != null) {
                add(from, new Address(CommentTarget.SEARCH_CONFIGURATION, oid, 0), NORMAL);
            } else if (schema.collation(oid) != null) {
                add(from, new Address(CommentTarget.COLLATION, oid, 0), NORMAL);
            } else if (schema.routine(oid) != null) {
                add(from, new Address(CommentTarget.ROUTINE, oid, 0), NORMAL);
            } else if (namespaces.containsValue(oid)) {
                add(from, new Address(CommentTarget.NAMESPACE, oid, 0), NORMAL);
            } else {
                onType(from, oid);
            }
        }
    }

    private void onCollation(Address from, @Nullable Collation collation) {
        if (collation != null && schema.collation(collation.oid()) != null) {
            add(from, new Address(CommentTarget.COLLATION, collation.oid(), 0), NORMAL);
        }
    }

    private void onType(Address from, long type) {
        if (Types.builtIn((int) type) == null && schema.typeByOid((int) type) != null) {
            add(from, type(type), NORMAL);
        }
    }

    private void inSchema(Address object, String name) {
        NamespaceDescriptor namespace = schema.namespace(name);
        if (namespace != null) {
            add(object, new Address(CommentTarget.NAMESPACE, namespace.oid(), 0), NORMAL);
        }
    }

    private void add(Address from, Address to, String type) {
        edges.add(new Edge(from, to, type));
    }

    private static Address relation(long oid, int column) {
        return new Address(Oids.PG_CLASS, oid, column);
    }

    private static Address type(long oid) {
        return new Address(CommentTarget.TYPE, oid, 0);
    }

    private static Address constraint(long oid) {
        return new Address(Oids.PG_CONSTRAINT, oid, 0);
    }
}
