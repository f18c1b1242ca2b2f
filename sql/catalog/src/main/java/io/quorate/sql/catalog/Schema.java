package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SchemaIndex.Entry;
import io.quorate.sql.catalog.SchemaIndex.Kind;
import io.quorate.sql.catalog.SchemaReads.Scope;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.part.ArrayTypeNames;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.LaterName;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.version.BuiltIn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One database of a [Catalog], with the roles of the cluster. Immutable, and cheap to make.
///
/// [SchemaReads] can record what is read from it. Therefore a method reaches the objects only through [#byOid], [#having]
/// and [#objects], or notes its lookup itself.
public final class Schema {
    /// Schemas that hold views of the system, found before the search path as PostgreSQL does.
    public static final String PG_CATALOG = "pg_catalog";

    /// What users call the schema of their session's temporary objects; its own name follows with a number.
    public static final String TEMPORARY = "pg_temp";

    public static final String PUBLIC = "public";
    public static final long PUBLIC_OID = CommentTarget.PUBLIC_SCHEMA;

    private static final NamespaceDescriptor INITIAL_PUBLIC =
            new NamespaceDescriptor(PUBLIC_OID, PUBLIC);

    private static final String INTERNAL = "quorate_internal";

    static final Set<String> OWN_NAMESPACES =
            Set.of(PG_CATALOG, InformationDomains.SCHEMA, "pg_toast", INTERNAL);

    /// Built-in types up to this cluster version were released with precedence over row types, so that a table named `xml`
    /// can have `xml` columns.
    private static final int TYPES_BEFORE_ROW_TYPES_UNTIL = 4;

    private final Catalog catalog;
    private final long databaseOid;
    private final SchemaObjects temporary;
    private final SchemaObjects objects;
    private final @Nullable String temporaryNamespace;
    private final SystemViews systemViews;
    private final SchemaReads.@Nullable Recorder recorder;

    /// Stands for this schema where a reference to it would keep its descriptors alive.
    private final Object identity = new Object();

    /// Where system views come from.
    public interface SystemViews {
        @Nullable SystemView find(String schema, String name);

        Collection<SystemView> all();

        /// The views of a database that presents itself as that version.
        default SystemViews in(PostgresVersion version) {
            return this;
        }

        default @Nullable SystemView find(long oid) {
            return all().stream().filter(view -> view.oid() == oid).findAny().orElse(null);
        }
    }

    /// A foreign key and the table that has it.
    public record Reference(TableDescriptor table, ForeignKeyDescriptor key) {}

    Schema(Catalog catalog, long databaseOid, SchemaObjects temporary) {
        this(
                catalog,
                databaseOid,
                temporary,
                catalog.objects(databaseOid).and(catalog.shared()).and(temporary),
                null);
    }

    private Schema(
            Catalog catalog,
            long databaseOid,
            SchemaObjects temporary,
            SchemaObjects objects,
            SchemaReads.@Nullable Recorder recorder) {
        this.catalog = catalog;
        this.databaseOid = databaseOid;
        this.temporary = temporary;
        this.objects = objects;
        this.recorder = recorder;
        this.systemViews = catalog.systemViews().in(catalog.postgresVersionOf(databaseOid));
        this.temporaryNamespace =
                temporary.namespaces().isEmpty()
                        ? null
                        : temporary.namespaces().values().iterator().next().name();
    }

    /// As if one of its tables had this descriptor.
    public Schema with(TableDescriptor table) {
        return new Schema(catalog(), databaseOid, temporary.with(table), objects.with(table), null);
    }

    // Recorded lookups.

    Schema recordedBy(SchemaReads.Recorder newRecorder) {
        return new Schema(catalog(), databaseOid, temporary, objects, newRecorder);
    }

    Object identity() {
        return identity;
    }

    @Nullable Object answer(SchemaReads.Lookup lookup) {
        return switch (lookup) {
            case SchemaReads.ByOid(long oid) -> objects.descriptor(oid);
            case SchemaReads.RightsOf(long oid) -> objects.rights().get(oid);
            case SchemaReads.InIndex(Entry key) -> objects.having(key);
            case Scope.HEADER -> Arrays.asList(catalog.database(databaseOid), temporaryNamespace);
            case Scope.NAMESPACES ->
                    List.of(catalog.objects(databaseOid).namespaces(), temporary.namespaces());
            case Scope.DATABASE ->
                    List.of(catalog.objects(databaseOid), catalog.shared(), temporary);
            case Scope.CATALOG -> catalog;
        };
    }

    private void note(SchemaReads.Lookup lookup) {
        if (recorder != null) {
            recorder.note(lookup, this);
        }
    }

    private <V> @Nullable V byOid(Map<Long, V> descriptors, long oid) {
        if (recorder != null) {
            note(new SchemaReads.ByOid(oid));
        }
        return descriptors.get(oid);
    }

    private List<Object> having(Entry key) {
        note(new SchemaReads.InIndex(key));
        return objects.having(key);
    }

    /// The descriptor that has a key.
    private <V> @Nullable V having(Entry key, Class<V> type) {
        for (Object descriptor : having(key).reversed()) {
            if (type.isInstance(descriptor)) {
                return type.cast(descriptor);
            }
        }
        return null;
    }

    private <V> @Nullable V findNamed(
            Function<String, Entry> keyInSchema,
            Class<V> type,
            @Nullable String schema,
            List<String> searchPath) {
        for (String candidate : candidates(schema, searchPath)) {
            V found = having(keyInSchema.apply(candidate), type);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Recorded work that asks for them depends on all of them.
    public SchemaObjects objects() {
        note(Scope.DATABASE);
        return objects;
    }

    // Objects.

    /// All objects of the database, ordered by kind. Roles and databases belong to the cluster, and are not among them.
    public List<CatalogObject> all() {
        return CatalogKind.ALL.stream()
                .filter(kind -> kind.storage() != CatalogKind.Storage.CLUSTER)
                .<CatalogObject>flatMap(kind -> all(kind).stream())
                .toList();
    }

    public Collection<? extends CatalogObject> all(CatalogKind kind) {
        return switch (kind) {
            case DATABASE -> catalog().databases();
            case SCHEMA -> namespaces();
            case ROUTINE -> routines();
            default ->
                    kind.storage() == CatalogKind.Storage.EMBEDDED
                            ? embedded().filter(kind.descriptor()::isInstance).toList()
                            : objects().of(kind).values();
        };
    }

    /// The object of the database, or the stored role, with that oid.
    public @Nullable CatalogObject object(long oid) {
        if (recorder != null) {
            note(new SchemaReads.ByOid(oid));
        }
        CatalogObject stored = objects.descriptor(oid);
        if (stored != null) {
            return stored;
        }
        return oid == PUBLIC_OID && hasInitialPublic()
                ? INITIAL_PUBLIC
                : embedded().filter(each -> each.oid() == oid).findAny().orElse(null);
    }

    private Stream<CatalogObject> embedded() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database == null ? Stream.empty() : database.embedded().stream();
    }

    /// Finds a user's object by name: in `schema` if it is given, otherwise along the search path. For tables and views, use
    /// [#find].
    public CatalogObject.@Nullable InSchema findObject(
            CatalogKind kind, @Nullable String schema, String name, List<String> searchPath) {
        return findNamed(
                each -> Entry.key(kind, each, name),
                CatalogObject.InSchema.class,
                schema,
                searchPath);
    }

    /// The oid of the role that owns an object, also where no owner is stored.
    public long ownerOf(long oid) {
        RightsDescriptor rights = rights(oid);
        if (rights != null) {
            return rights.owner();
        }
        if (oid == PUBLIC_OID) {
            return RoleDescriptor.DATABASE_OWNER;
        }
        return switch (object(oid)) {
            case TextSearchDescriptor configuration -> configuration.owner();
            case Publication publication -> publication.owner();
            case SequenceDescriptor sequence when sequence.ownerTable() != 0 ->
                    ownerOf(sequence.ownerTable());
            case null, default -> RoleDescriptor.SUPERUSER;
        };
    }

    /// Whether a schema is one for temporary objects.
    public static boolean isTemporary(String namespace) {
        return namespace.startsWith(TEMPORARY);
    }

    /// The schema of the session's temporary objects; null where there are none.
    public @Nullable String temporaryNamespace() {
        return temporaryNamespace;
    }

    /// The schemas to look in for a name, that of temporary objects under its real name.
    public List<String> candidates(@Nullable String schema, List<String> searchPath) {
        if (schema == null) {
            return searchPath;
        }
        return List.of(
                schema.equals(TEMPORARY) && temporaryNamespace != null
                        ? temporaryNamespace
                        : schema);
    }

    /// That of its catalog.
    public long version() {
        return catalog().version();
    }

    /// As [#version], for recorded work that may not use the value. If it does, it must call that method too.
    public long unrecordedVersion() {
        return catalog.version();
    }

    /// All databases at this version, without any session's temporary objects.
    public Catalog catalog() {
        note(Scope.CATALOG);
        return catalog;
    }

    public long databaseOid() {
        return databaseOid;
    }

    /// Throws INVALID_CATALOG_NAME if the database has been dropped.
    public DatabaseDescriptor database() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        if (database == null) {
            throw Catalog.databaseDropped();
        }
        return database;
    }

    public PostgresVersion postgresVersion() {
        return catalog.postgresVersionOf(databaseOid);
    }

    /// Whether the database follows a version of PostgreSQL with that behaviour.
    public boolean has(Difference difference) {
        return difference.isOfValues()
                ? catalog.valuesVersionOf(databaseOid).has(difference)
                : postgresVersion().has(difference);
    }

    /// The locale of its default collation; null for the order of code points.
    public @Nullable IcuLocale defaultLocale() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database == null ? null : database.locale().locale();
    }

    /// Whether its default collation has a locale's order or the C library's classes, unlike `"C"`.
    public boolean hasLocaleRules() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database != null
                && (database.locale().locale() != null || database.locale().followsCtype());
    }

    /// See [DatabaseLocale#isExact].
    public boolean hasExactLocales() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database != null && database.locale().isExact();
    }

    /// Its publications and replica identities; none if the database has been dropped.
    public Replication replication() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database == null ? Replication.NONE : database.replication();
    }

    /// A user's text search configuration.
    public @Nullable TextSearchDescriptor searchConfiguration(long oid) {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database == null ? null : database.searchConfiguration(oid);
    }

    /// Throws FEATURE_NOT_SUPPORTED for a name of three parts that begins with another database.
    public void refuseOtherDatabase(List<String> name) {
        if (name.size() == 3 && !name.getFirst().equals(database().name())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cross-database references are not implemented: \""
                            + String.join(".", name)
                            + "\"");
        }
    }

    /// Finds a relation: in `schema` if it is given, otherwise in pg_catalog and then along the search
    /// path. See [#isHidden] for the exception.
    public @Nullable Relation find(@Nullable String schema, String name, List<String> searchPath) {
        if (schema != null) {
            return findIn(candidates(schema, searchPath).getFirst(), name);
        }
        if (!searchPath.contains(PG_CATALOG)) {
            SystemView view = systemViews.find(PG_CATALOG, name);
            if (view != null && !isHidden(view, searchPath)) {
                return view;
            }
        }
        for (String candidate : searchPath) {
            Relation found = findIn(candidate, name);
            if (found != null
                    && !(found instanceof SystemView view && isHidden(view, searchPath))) {
                return found;
            }
        }
        return null;
    }

    /// Whether the unqualified name of a system relation means a user's object that is older.
    public boolean isHidden(SystemView view, List<String> searchPath) {
        if (!view.traits().postdatesUserObjects()) {
            return false;
        }
        for (String candidate : searchPath) {
            CatalogObject.InSchema own =
                    findIn(candidate, view.name()) instanceof CatalogObject.InSchema relation
                            ? relation
                            : findSequence(candidate, view.name(), searchPath);
            own = own != null ? own : findType(candidate, view.name(), searchPath);
            if (own != null) {
                // The temporary schema comes before a `pg_catalog` that the path does not name.
                return isTemporary(candidate)
                        ? searchPath.indexOf(candidate)
                                <= Math.max(0, searchPath.indexOf(PG_CATALOG))
                        : predates(own, view.traits().since());
            }
        }
        return false;
    }

    /// Whether an object had its name before the built-ins of a cluster version existed.
    public boolean predates(CatalogObject object, int builtInSince) {
        LaterName later = laterName(object);
        return later == null || later.version() < builtInSince;
    }

    public @Nullable LaterName laterName(CatalogObject object) {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database == null ? null : database.laterName(object.oid());
    }

    public @Nullable SequenceDescriptor findSequence(
            @Nullable String schema, String name, List<String> searchPath) {
        return (SequenceDescriptor) findObject(CatalogKind.SEQUENCE, schema, name, searchPath);
    }

    /// The table that has an index of that name.
    public @Nullable TableDescriptor findTableOfIndex(
            @Nullable String schema, String indexName, List<String> searchPath) {
        return findNamed(
                each -> Entry.key(Kind.INDEX, each, indexName),
                TableDescriptor.class,
                schema,
                searchPath);
    }

    /// Whether there is a schema of that name for relations to be in.
    public boolean hasNamespace(String name) {
        return OWN_NAMESPACES.contains(name) || namespace(name) != null;
    }

    /// The schema of that name, unless it is one of the system; null if there is none.
    public @Nullable NamespaceDescriptor namespace(String name) {
        NamespaceDescriptor stored =
                having(Entry.key(Kind.NAMESPACE, "", name), NamespaceDescriptor.class);
        return stored == null && name.equals(PUBLIC) && hasInitialPublic()
                ? INITIAL_PUBLIC
                : stored;
    }

    /// `public` and those that users made, in order of oid.
    public Collection<NamespaceDescriptor> namespaces() {
        note(Scope.NAMESPACES);
        Map<String, NamespaceDescriptor> byName = new LinkedHashMap<>();
        if (hasInitialPublic()) {
            byName.put(PUBLIC, INITIAL_PUBLIC);
        }
        objects.namespaces().values().forEach(each -> byName.put(each.name(), each));
        return byName.values();
    }

    private boolean hasInitialPublic() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        return database != null && database.hasInitialPublic();
    }

    /// The user's or extension's type of that name.
    public @Nullable TypeDescriptor findType(
            @Nullable String schema, String name, List<String> searchPath) {
        TypeDescriptor provided = AvailableExtension.typeIn(this, type -> type.name().equals(name));
        if (provided != null && schema == null && provided.schema().equals(PG_CATALOG)) {
            return provided;
        }
        for (String candidate : candidates(schema, searchPath)) {
            TypeDescriptor found =
                    provided != null && provided.schema().equals(candidate)
                            ? provided
                            : having(
                                    Entry.key(CatalogKind.TYPE, candidate, name),
                                    TypeDescriptor.class);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// As [#findType], or a domain of `information_schema`.
    public @Nullable TypeDescriptor findTypeOrSystemDomain(
            @Nullable String schema, String name, List<String> searchPath) {
        TypeDescriptor type = findType(schema, name, searchPath);
        return type == null && candidates(schema, searchPath).contains(InformationDomains.SCHEMA)
                ? InformationDomains.named(name)
                : type;
    }

    /// The type of that oid that a user, an extension or `information_schema` defines.
    public @Nullable TypeDescriptor type(long oid) {
        TypeDescriptor domain = InformationDomains.owning(oid);
        if (domain != null && domain.oid() == oid) {
            return domain;
        }
        TypeDescriptor provided = AvailableExtension.typeIn(this, type -> type.oid() == oid);
        return provided != null ? provided : byOid(objects.types(), oid);
    }

    /// The row type of a relation. Sequences and the views of `quorate_internal` have none.
    public TypeDescriptor.@Nullable CompositeType rowTypeOf(@Nullable Relation relation) {
        return switch (relation) {
            case null -> null;
            case TableDescriptor _, ViewDescriptor _ -> relation.rowType();
            case SystemView view ->
                    systemView(view.oid()) == null || view.schema().equals(INTERNAL)
                            ? null
                            : view.rowType();
        };
    }

    /// The row type of the relation with that oid.
    public TypeDescriptor.@Nullable CompositeType rowType(long oid) {
        Relation relation = table(oid);
        relation = relation != null ? relation : byOid(objects.views(), oid);
        return rowTypeOf(relation != null ? relation : systemView(oid));
    }

    /// As [#type], or the row type of a relation.
    public @Nullable TypeDescriptor typeOrRowType(long oid) {
        TypeDescriptor row = rowType(oid);
        return row == null ? type(oid) : row;
    }

    /// As [#findTypeOrSystemDomain], or else the row type of a relation.
    public @Nullable TypeDescriptor findTypeOrRowType(
            @Nullable String schema, String name, List<String> searchPath) {
        TypeDescriptor type = findTypeOrSystemDomain(schema, name, searchPath);
        return type == null ? rowTypeOf(find(schema, name, searchPath)) : type;
    }

    /// Whether an unqualified name means a user's type although a later built-in type has that name.
    /// The user's must be older, or precede `pg_catalog`. A temporary type hides nothing.
    public boolean hidesBuiltInType(String name, List<String> searchPath) {
        SqlType builtIn = Types.byName(name);
        if (builtIn == null || !BuiltIn.TYPE.postdatesUserObjects(builtIn.oid())) {
            return false;
        }
        TypeDescriptor own =
                BuiltIn.TYPE.since(builtIn.oid()) > TYPES_BEFORE_ROW_TYPES_UNTIL
                        ? findTypeOrRowType(null, name, searchPath)
                        : findType(null, name, searchPath);
        return own != null
                && !isTemporary(own.schema())
                && (predates(own, BuiltIn.TYPE.since(builtIn.oid()))
                        || searchPath.indexOf(own.schema()) < searchPath.indexOf(PG_CATALOG));
    }

    /// Whether a built-in type must be written with `pg_catalog`. An array goes by the name of its element type.
    public boolean hidesBuiltInType(SqlType builtIn, List<String> searchPath) {
        SqlType element = builtIn.isArray() ? builtIn.element() : null;
        return hidesBuiltInType((element == null ? builtIn : element).name(), searchPath);
    }

    /// The user's type or row type whose arrays have that oid.
    public @Nullable TypeDescriptor typeOfElements(long arrayOid) {
        TypeDescriptor provided =
                AvailableExtension.typeIn(this, type -> type.arrayOid() == arrayOid);
        if (provided != null) {
            return provided;
        }
        TypeDescriptor type = rowType(arrayOid - TableDescriptor.ARRAY_OID_OFFSET);
        type = type != null ? type : InformationDomains.owning(arrayOid);
        type = type != null ? type : typeWithPart(arrayOid);
        return type != null && type.arrayOid() == arrayOid ? type : null;
    }

    /// The name of a type's array type, as the catalogs and the change feed give it.
    public String arrayNameOf(TypeDescriptor element) {
        String stem = ArrayTypeNames.stemOf(element.name());
        SortedMap<Long, String> types = new TreeMap<>(Map.of(element.oid(), element.name()));
        TypeDescriptor plain =
                stem.equals(element.name())
                        ? null
                        : findTypeOrRowType(element.schema(), stem, List.of());
        if (plain != null) {
            types.put(plain.oid(), stem);
        }
        for (Object each : having(Entry.key(Kind.TYPE_STEM, element.schema(), stem))) {
            CatalogObject other = (CatalogObject) each;
            types.put(other.oid(), other.name());
        }
        return ArrayTypeNames.of(element.oid(), types);
    }

    /// The domain of that oid; null for 0 and every other type.
    public TypeDescriptor.@Nullable DomainType domain(long oid) {
        return oid != 0 && type(oid) instanceof TypeDescriptor.DomainType domain ? domain : null;
    }

    /// Those that users made, in order of oid.
    public Collection<TypeDescriptor> types() {
        return objects().types().values();
    }

    /// What values of the type of that oid are, built in or a user's.
    public @Nullable SqlType typeByOid(int oid) {
        SqlType builtIn = Types.builtIn(oid);
        if (builtIn != null) {
            return builtIn;
        }
        TypeDescriptor made = typeOrRowType(oid);
        TypeDescriptor element = typeOfElements(oid);
        return made != null
                ? made.type()
                : element == null ? null : SqlType.arrayOf(element.type());
    }

    public @Nullable TableDescriptor table(long oid) {
        return byOid(objects.tables(), oid);
    }

    /// A user's table, view or partition.
    public @Nullable Relation relation(long oid) {
        Relation found = byOid(objects.views(), oid);
        return found != null ? found : table(oid);
    }

    /// The table that has a partition, index or constraint of that oid.
    public @Nullable TableDescriptor tableWithPart(long oid) {
        return having(Entry.key(Kind.PART, oid), TableDescriptor.class);
    }

    /// The user's type whose array type, relation or constraint has that oid.
    public @Nullable TypeDescriptor typeWithPart(long oid) {
        return having(Entry.key(Kind.PART, oid), TypeDescriptor.class);
    }

    public @Nullable SequenceDescriptor sequence(long oid) {
        return byOid(objects.sequences(), oid);
    }

    /// In order of oid.
    public Collection<TableDescriptor> tables() {
        return objects().tables().values();
    }

    public Collection<SequenceDescriptor> sequences() {
        return objects().sequences().values();
    }

    public Collection<ViewDescriptor> views() {
        return objects().views().values();
    }

    public @Nullable RoutineDescriptor routine(long oid) {
        return byOid(objects.routines(), oid);
    }

    /// In order of oid.
    public Collection<RoutineDescriptor> routines() {
        Collection<RoutineDescriptor> all = objects().routines().values();
        return temporary.routines().isEmpty() ? all : all.stream().filter(this::isWhole).toList();
    }

    private boolean isWhole(RoutineDescriptor routine) {
        return !isTemporary(routine.schema()) || RoutineTypes.exist(routine, this);
    }

    /// The users' routines of a name, in the order of the search path. A temporary one is only found with its schema.
    public List<RoutineDescriptor> findRoutines(
            @Nullable String schema, String name, List<String> searchPath) {
        List<RoutineDescriptor> found = new ArrayList<>(0);
        if (schema == null && !searchPath.contains(PG_CATALOG)) {
            // An extension's script may have created routines there.
            found.addAll(findRoutines(PG_CATALOG, name, searchPath));
        }
        for (String candidate : candidates(schema, searchPath)) {
            if (schema != null || !isTemporary(candidate)) {
                having(Entry.key(CatalogKind.ROUTINE, candidate, name)).stream()
                        .map(RoutineDescriptor.class::cast)
                        .filter(this::isWhole)
                        .forEach(found::add);
            }
        }
        return found;
    }

    /// The constructors of a range or multirange type, and the multirange type of a range type.
    public List<CatalogObject> companionsOf(TypeDescriptor type) {
        return referrersOf(type).stream()
                .filter(each ->
                        each instanceof RoutineDescriptor routine
                                ? routine.isConstructor() && routine.typeOid() == type.oid()
                                : type instanceof TypeDescriptor.RangeType range
                                        && range.multirangeOid() == each.oid())
                .toList();
    }

    /// The users' operators with a symbol, in the order of the search path.
    public List<OperatorDescriptor> findOperators(
            @Nullable String schema, String symbol, List<String> searchPath) {
        List<OperatorDescriptor> found = new ArrayList<>(0);
        for (String candidate : candidates(schema, searchPath)) {
            for (Object each : having(Entry.key(CatalogKind.OPERATOR, candidate, symbol))) {
                found.add((OperatorDescriptor) each);
            }
        }
        return found;
    }

    /// The first of [#findOperators] with exactly these operand types.
    public @Nullable OperatorDescriptor findOperator(
            @Nullable String schema, String symbol, List<Long> types, List<String> searchPath) {
        return findOperators(schema, symbol, searchPath).stream()
                .filter(each -> each.operandTypes().equals(types))
                .findFirst()
                .orElse(null);
    }

    /// The users' casts from a type.
    public List<CastDescriptor> castsFrom(long source) {
        List<Object> found = having(Entry.key(Kind.CAST, source));
        return found.isEmpty()
                ? List.of()
                : found.stream().map(CastDescriptor.class::cast).toList();
    }

    public @Nullable CastDescriptor findCast(long source, long target) {
        for (CastDescriptor cast : castsFrom(source)) {
            if (cast.target() == target) {
                return cast;
            }
        }
        return null;
    }

    /// Whether users have defined operators or casts. This is not recorded, so it may only skip work that their lookups would need.
    public boolean hasOperatorsOrCasts() {
        return !objects.of(CatalogKind.OPERATOR).isEmpty()
                || !objects.of(CatalogKind.CAST).isEmpty();
    }

    /// The user's collation of that oid.
    public @Nullable CollationDescriptor collation(long oid) {
        return byOid(objects.collations(), oid);
    }

    /// Those that users made, in order of oid.
    public Collection<CollationDescriptor> collations() {
        return objects().collations().values();
    }

    /// The user's collation of that name.
    public @Nullable CollationDescriptor findCollation(
            @Nullable String schema, String name, List<String> searchPath) {
        return (CollationDescriptor) findObject(CatalogKind.COLLATION, schema, name, searchPath);
    }

    /// The stored role of that name; a built-in one may have no record.
    public @Nullable RoleDescriptor role(String name) {
        return having(Entry.key(Kind.ROLE, "", name), RoleDescriptor.class);
    }

    /// The stored role of that oid.
    public @Nullable RoleDescriptor role(long oid) {
        return byOid(objects.roles(), oid);
    }

    /// The stored ones, in order of oid.
    public Collection<RoleDescriptor> roles() {
        return objects().roles().values();
    }

    /// Null where an object has the owner and the privileges that are implied.
    public @Nullable RightsDescriptor rights(long object) {
        if (recorder != null) {
            note(new SchemaReads.RightsOf(object));
        }
        return objects.rights().get(object);
    }

    public Map<CommentTarget, String> comments() {
        return objects().comments();
    }

    /// The foreign keys that refer to a table, in order of the tables that have them.
    public List<Reference> referencesTo(TableDescriptor table) {
        List<Reference> references = new ArrayList<>();
        for (Object user : having(Entry.key(Kind.REFERENCE, table.oid()))) {
            if (user instanceof TableDescriptor other) {
                for (ForeignKeyDescriptor key : other.foreignKeys()) {
                    if (key.referencedTable() == table.oid()) {
                        references.add(new Reference(other, key));
                    }
                }
            }
        }
        return references;
    }

    /// Whether a foreign key refers to a table. Unlike [#referencesTo], it costs the same however many do.
    public boolean isReferenced(TableDescriptor table) {
        Entry users = Entry.key(Kind.REFERENCE, table.oid());
        note(new SchemaReads.InIndex(users));
        return objects.index()
                .anyOwner(
                        users,
                        oid ->
                                objects.descriptor(oid) instanceof TableDescriptor other
                                        && other.foreignKeys().stream()
                                                .anyMatch(key ->
                                                        key.referencedTable() == table.oid()));
    }

    /// The partitions of a table, or the tables that inherit from it, in order of oid.
    public List<TableDescriptor> childrenOf(TableDescriptor table) {
        List<Object> children = having(Entry.key(Kind.PARENT, table.oid()));
        return children.isEmpty()
                ? List.of()
                : children.stream().map(TableDescriptor.class::cast).toList();
    }

    /// The sequences that the columns of a table own, in order of oid.
    public List<SequenceDescriptor> sequencesOf(long table) {
        List<SequenceDescriptor> owned = new ArrayList<>();
        for (Object user : having(Entry.key(Kind.REFERENCE, table))) {
            if (user instanceof SequenceDescriptor sequence) {
                owned.add(sequence);
            }
        }
        return owned;
    }

    /// The object of the database that has the oid, or a part with it.
    public @Nullable CatalogObject holderOf(long oid) {
        CatalogObject object = object(oid);
        if (object != null) {
            return object instanceof RoleDescriptor ? null : object;
        }
        return oid > TableDescriptor.ARRAY_OID_OFFSET
                ? holderOf(oid - TableDescriptor.ARRAY_OID_OFFSET)
                : having(Entry.key(Kind.PART, oid), CatalogObject.class);
    }

    /// The objects that may refer to an object or to one of its parts, in order of oid. No other object does.
    public Collection<CatalogObject> referrersOf(CatalogObject object) {
        Set<Entry> keys =
                new HashSet<>(
                        Set.of(
                                SchemaIndex.UNPARSED,
                                Entry.key(Kind.REFERENCE, object.oid()),
                                Entry.key(Kind.PARENT, object.oid())));
        object.references()
                .forEach(each -> keys.add(Entry.key(Kind.REFERENCE, each.from().objectOid())));
        Map<Long, CatalogObject> found = new TreeMap<>();
        if (object instanceof NamespaceDescriptor
                || object instanceof DatabaseDescriptor.Extension) {
            keys.add(
                    object instanceof NamespaceDescriptor
                            ? Entry.key(Kind.REFERENCE, object.name(), "")
                            : Entry.key(Kind.REFERENCE, "", object.name()));
            // These are not in the index, and refer to nothing else.
            embedded().forEach(each -> found.put(each.oid(), each));
        }
        keys.stream()
                .flatMap(key -> having(key).stream())
                .map(CatalogObject.class::cast)
                .forEach(each -> found.put(each.oid(), each));
        return found.values();
    }

    /// The oids that the indexes, generated columns, checks and partition keys of the database name.
    public List<Long> inputsOfComputations() {
        note(Scope.DATABASE);
        return objects.index().oidsOf(Kind.COMPUTATION_INPUT);
    }

    /// The user's objects of a kind that have a name. Views count as tables here.
    ///
    /// @param schema null for all schemas
    public List<CatalogObject> objectsNamed(
            CatalogKind kind, @Nullable String schema, String name) {
        note(Scope.DATABASE);
        String where = schema == null ? "" : schema;
        Entry key =
                kind == CatalogKind.TABLE
                        ? Entry.key(Kind.RELATION, where, name)
                        : Entry.key(kind, where, name);
        return (schema == null
                        ? objects.index().ownersInAnySchema(key)
                        : objects.index().owners(key))
                .stream().flatMap(oid -> Stream.ofNullable(objects.descriptor(oid))).toList();
    }

    /// As [#referrersOf(CatalogObject)], for the descriptors of one class.
    public <V> List<V> referrersOf(CatalogObject object, Class<V> type) {
        return referrersOf(object).stream().filter(type::isInstance).map(type::cast).toList();
    }

    public @Nullable SystemView systemView(long oid) {
        return systemViews.find(oid);
    }

    public Collection<SystemView> systemViews() {
        return systemViews.all();
    }

    /// The system relations whose privileges are stored. They include those that the database had
    /// under a newer version of PostgreSQL.
    public List<SystemView> systemViewsWithRights() {
        return objects().rights().keysFrom(0L, oid -> oid <= SystemView.STATEMENTS_OID).stream()
                .filter(SystemView::isReserved)
                .flatMap(oid ->
                        Stream.of(PostgresVersion.values())
                                .flatMap(each -> Stream.ofNullable(systemViews.in(each).find(oid)))
                                .limit(1))
                .toList();
    }

    /// Whether tables, indexes, sequences or views have that name, which they share one space of.
    public boolean isTaken(String schema, String name) {
        return Stream.of(
                        Entry.key(Kind.RELATION, schema, name),
                        Entry.key(CatalogKind.SEQUENCE, schema, name),
                        Entry.key(Kind.INDEX, schema, name))
                .anyMatch(key -> !having(key).isEmpty());
    }

    /// Whether a table in that schema has a constraint of that name.
    public boolean hasConstraint(String schema, String name) {
        return !having(Entry.key(Kind.CONSTRAINT, schema, name)).isEmpty();
    }

    /// The tables in that schema that have a constraint or a constraint trigger of that name.
    public List<TableDescriptor> tablesWithConstraint(String schema, String name) {
        return Stream.of(Kind.CONSTRAINT, Kind.CONSTRAINT_TRIGGER)
                .flatMap(kind -> having(Entry.key(kind, schema, name)).stream())
                .map(TableDescriptor.class::cast)
                .distinct()
                .toList();
    }

    private @Nullable Relation findIn(String schema, String name) {
        Relation found = null;
        for (Object owner : having(Entry.key(Kind.RELATION, schema, name))) {
            if (owner instanceof TableDescriptor table) {
                return table;
            }
            found = found != null ? found : (Relation) owner;
        }
        return found != null ? found : systemViews.find(schema, name);
    }
}
