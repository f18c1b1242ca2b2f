package io.quorate.sql.bind.scope;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.BuiltInNames;
import io.quorate.sql.stored.Resolution;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the binders of one statement share. For one thread.
public final class Binding {
    /// A repeated operand may have this many expressions, or that many times those that the statement has by itself.
    private static final int REPEATED_SIZE_MAX = 20_000;

    private static final int REPEATED_FACTOR_MAX = 8;

    /// How deep the defaults and domains of routines' parameters may call further routines.
    private static final int CALL_DEPTH_MAX = 100;

    private final Functions functions;
    private final BindContext context;
    private final ParameterTypes parameters;
    private final OpenLiterals literals;
    private final @Nullable ViewDescriptor view;
    private final @Nullable Binding outer;
    private final RequiredPrivileges.Builder privileges;
    // Looked up by object only, never walked.
    private final Map<Expr, NamePlace> places = new IdentityHashMap<>();
    private final Map<Node, DeclaredType> declared = new IdentityHashMap<>();
    private final Map<Expression, Scope.Column> starColumns = new IdentityHashMap<>();
    private final Set<VersionColumn> systemColumns = EnumSet.noneOf(VersionColumn.class);
    private boolean castsTids;
    private @Nullable Query cursorQuery;
    private boolean mayLackSystemColumn;
    private @Nullable Map<Expr, Expression> syntax;
    private List<StoredQuery.Source> sources = List.of();
    private @Nullable Resolution resolution;
    private int commonTables;
    private int callDepth;
    private long writtenExpressions;
    private long expressions;

    private boolean hasCollations;
    private boolean readsOlderText;
    private boolean findsOnlyBuiltIns;
    private boolean bindsNewDefinition;
    private boolean readsBoundBody;

    /// The routines whose bodies are being bound in place of their calls.
    private List<Long> inlined = List.of();

    /// The table whose policy is being bound; null outside one.
    private @Nullable TableDescriptor secured;

    /// Whose privileges count: those of the statement's role, or of a view's owner.
    private long reader = RequiredPrivileges.INVOKER;

    /// The statement or stored query that is being bound.
    private @Nullable Node root;

    private @Nullable With statementWith;
    private @Nullable Changes changes;

    /// Binds the data-modifying statements in a WITH.
    public interface Changes {
        BoundStatement bind(DataStatement change, Scope scope);
    }

    /// Where a column was named, and how.
    public record NamePlace(String name, int position) {}

    public Binding(
            Functions functions,
            BindContext context,
            ParameterTypes parameters,
            OpenLiterals literals) {
        this.functions = functions;
        this.context = context;
        this.parameters = parameters;
        this.literals = literals;
        this.view = null;
        this.outer = null;
        this.privileges = new RequiredPrivileges.Builder();
    }

    /// For a stored query; `view` is null if the query is the whole statement.
    private Binding(Binding outer, StoredQuery query, @Nullable ViewDescriptor view) {
        this.sources = query.sources();
        this.resolution = view == null ? outer.resolution : null;
        this.functions = outer.functions;
        this.context = outer.context.withSearchPath(query.searchPath());
        this.parameters = outer.parameters;
        this.literals = outer.literals;
        this.view = view;
        this.reader = view == null ? RequiredPrivileges.INVOKER : RequiredPrivileges.readerOf(view);
        this.outer = outer;
        this.privileges = outer.privileges;
    }

    /// For the body of a routine that is inlined. Its names are resolved along the statement's search path, even inside a view.
    private Binding(Binding caller, RoutineDescriptor routine, ParameterTypes parameters) {
        if (routine.body() instanceof RoutineDescriptor.Standard body && body.isBound()) {
            this.sources = body.statements().getFirst().sources();
        }
        Binding statement = caller.statement();
        this.functions = caller.functions;
        this.readsBoundBody = routine.hasBoundBody();
        BindContext session = statement.context;
        this.context = readsBoundBody ? session.withSearchPath(List.of()) : session;
        this.parameters = parameters;
        this.literals = OpenLiterals.none();
        this.view = null;
        this.outer = caller;
        this.privileges = caller.privileges;
        this.inlined = Stream.concat(caller.inlined.stream(), Stream.of(routine.oid())).toList();
    }

    public Binding ofInlined(RoutineDescriptor routine, ParameterTypes parameters) {
        return new Binding(this, routine, parameters);
    }

    /// The oids of the routines in whose bodies it is.
    public List<Long> inlined() {
        return inlined;
    }

    /// 42P17 where the view is inside itself.
    public Binding ofView(ViewDescriptor inner, int position) {
        for (Binding each = this; each != null; each = each.outer) {
            if (each.view != null && each.view.oid() == inner.oid()) {
                throw Errors.error(
                        ErrorCode.INVALID_OBJECT_DEFINITION,
                        "infinite recursion detected in rules for relation \""
                                + inner.name()
                                + "\"",
                        position);
            }
        }
        return new Binding(this, inner.query(), inner);
    }

    public Binding ofStored(StoredQuery query) {
        return new Binding(this, query, null);
    }

    /// For a statement of a routine's bound body. Unlike a view it has parameters, and may change rows.
    public Binding ofBody(StoredQuery statement) {
        Binding inner = ofStored(statement);
        inner.readsBoundBody = true;
        return inner;
    }

    public boolean readsBoundBody() {
        return readsBoundBody;
    }

    /// False while a definition is only being stored or shown. It then needs no index for ON CONFLICT and no trigger of a
    /// view, which a dump creates later, and may set identity columns.
    public boolean isForExecution() {
        return resolution == null;
    }

    /// The policies that limit the rows of a table; null if there is no limit.
    ///
    /// @param named the table, or the view through which the statement changes it
    public @Nullable List<PolicyDescriptor> policiesOf(TableDescriptor table, Relation named) {
        return privileges.policies(
                table,
                privileges.readerBelow(named.oid(), reader),
                context.role(),
                context.exemptsOwners());
    }

    /// For a condition of a table's policy. Its subqueries run with the privileges that count for the table.
    ///
    /// @param named as in [#policiesOf]
    public Binding ofPolicy(StoredQuery condition, TableDescriptor table, Relation named) {
        Binding inner = new Binding(this, condition, null);
        inner.resolution = null;
        inner.secured = table;
        inner.reader = privileges.readerBelow(named.oid(), reader);
        return inner;
    }

    /// Whether this is part of one of the table's policies.
    public boolean isInPolicyOf(TableDescriptor table) {
        return (secured != null && secured.oid() == table.oid())
                || (outer != null && outer.isInPolicyOf(table));
    }

    /// An entry of the stored query's range table; null if there is none at that index.
    public StoredQuery.@Nullable Source source(int index) {
        return index >= 0 && index < sources.size() ? sources.get(index) : null;
    }

    /// Gives the tables of the statement, but not those inside views, these columns.
    public void expose(Set<VersionColumn> columns) {
        systemColumns.addAll(columns);
    }

    /// Notes that the statement casts a `tid`, which may be that of a variable.
    public void noteTidCast() {
        statement().castsTids = true;
    }

    public boolean exposes(VersionColumn column) {
        return systemColumns.contains(column);
    }

    /// Whether the statement may compute values from a `ctid` or an `xmin`.
    public boolean readsVersions() {
        return statement().castsTids || !systemColumns.isEmpty();
    }

    /// Notes what an unqualified name was found to mean. If a system column has that name, the statement may be comparing the
    /// two: the value has that column's type, or the statement also refers to it with a qualifier or by number. The system
    /// column then comes first, as in PostgreSQL. A variable in the outermost block of a quoted body keeps its name
    /// regardless, as it has in all releases.
    public void noteBareName(Scope.Column found, boolean isInSubquery) {
        if (!isInSubquery && !bindsNewDefinition && systemColumns.isEmpty()) {
            return;
        }
        for (VersionColumn column : VersionColumn.values()) {
            if (column.descriptor().name().equals(found.name())
                    && !systemColumns.contains(column)) {
                mayLackSystemColumn |=
                        found.expr().type().sameTypeAs(column.descriptor().type())
                                || namesQualified(found.name())
                                || namesByNumber(found.name());
            }
        }
    }

    /// Whether the statement has a `$n` for the routine's parameter of that name. Walks the syntax tree.
    private boolean namesByNumber(String name) {
        Variables variables = parameters.variables();
        if (root == null || variables == null) {
            return false;
        }
        Variables.Variable named = variables.find(List.of(name), false);
        return named != null
                && Trees.findAll(root, Expression.Parameter.class).stream()
                        .anyMatch(each -> named.equals(variables.find(each.number())));
    }

    public boolean mayLackSystemColumn() {
        return mayLackSystemColumn;
    }

    /// The table with the system columns that the statement can name.
    public TableDescriptor exposed(TableDescriptor table) {
        return table.withSystemColumns(systemColumns);
    }

    /// Makes the query return the `ctid` of its rows after its own columns, for WHERE CURRENT OF.
    public void trackRowsOf(Query query) {
        cursorQuery = query;
        systemColumns.add(VersionColumn.CTID);
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean tracksRowsOf(Query query) {
        return query == cursorQuery;
    }

    /// Binds a statement or a query. The outermost one is what [#namesQualified] searches.
    public <T> T within(Node node, Supplier<T> work) {
        if (root != null) {
            return work.get();
        }
        root = node;
        try {
            return work.get();
        } finally {
            root = null;
        }
    }

    /// Whether the statement has a reference to a column of this name. Walks the syntax tree.
    public boolean names(String column) {
        return root != null && SystemColumns.hasReference(root, each -> each.last().equals(column));
    }

    /// Whether the statement has a reference such as `t.column`. Walks the syntax tree.
    public boolean namesQualified(String column) {
        return root != null
                && SystemColumns.hasReference(
                        root, each -> each.parts().size() > 1 && each.last().equals(column));
    }

    /// Whether the statement may use a FROM item's row as one value. Walks the syntax tree.
    public boolean namesWholeRow(Scope.Table table) {
        return root == null || MatchMarkers.namesWholeRow(root, table);
    }

    /// Says that the statement is a definition that an older release stored as plain text.
    public void readOlderText() {
        readsOlderText = true;
    }

    /// Whether the text comes from the catalog, where it must mean what it did when it was stored.
    public boolean readsStoredQuery() {
        return (outer != null && inlined.isEmpty()) || readsBoundBody || readsOlderText;
    }

    /// Whether the text is a definition, stored or on its way there.
    public boolean bindsDefinition() {
        return bindsNewDefinition || readsStoredQuery();
    }

    /// Binds a default, check or index expression as a client wrote it.
    public <T> T asNewDefinition(Supplier<T> work) {
        boolean before = bindsNewDefinition;
        bindsNewDefinition = true;
        try {
            return work.get();
        } finally {
            bindsNewDefinition = before;
        }
    }

    /// Hides users' routines, operators and casts from the statement, unless it has their oids.
    public void findOnlyBuiltIns() {
        findsOnlyBuiltIns = true;
    }

    /// Whether users' routines, operators and casts are candidates at this place. Stored definitions have their oids, so
    /// that a later one cannot take the place of a built-in one.
    public boolean findsRoutinesAt(Place place) {
        return !findsOnlyBuiltIns
                && !readsStoredQuery()
                && (bindsNewDefinition || !place.isDefinition() || place == Place.TRANSFORM);
    }

    /// Returns the name by which a written type is looked up. Stored definitions have the oids of users' types, so there a
    /// plain name means the built-in type.
    public TypeName typeNameAt(Place place, TypeName written) {
        return readsOlderText || findsRoutinesAt(place) ? written : BuiltInNames.qualified(written);
    }

    /// Binds what a call adds to its arguments. That may call the same routine again, without end: 54001.
    public <T> T completingCall(Supplier<T> work) {
        Binding statement = statement();
        if (statement.callDepth >= CALL_DEPTH_MAX) {
            throw new QuorateException(
                            ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                    .withDetail("The default or the domain of a parameter calls its own function.");
        }
        statement.callDepth++;
        try {
            return work.get();
        } finally {
            statement.callDepth--;
        }
    }

    /// Notes that the statement calls a user's routine.
    ///
    /// @param isNamed whether it was found by its name
    public void calls(RoutineDescriptor routine, boolean isNamed) {
        privileges.call(routine, isNamed);
    }

    /// Notes that the statement calls a function of an extension.
    public void calls(ExtensionFunction function) {
        privileges.call(function);
    }

    /// Requires USAGE of a schema.
    public void looksUpIn(String namespace) {
        privileges.lookUpIn(namespace);
    }

    /// Notes the syntax that a value was bound from. Only users' operators and casts ask for it.
    public void noteSyntax(Expr value, Expression written) {
        if (context.schema().hasOperatorsOrCasts()) {
            if (syntax == null) {
                syntax = new IdentityHashMap<>();
            }
            syntax.put(value, written);
        }
    }

    /// The outermost node so far that was bound to this very object; null if the binder made it.
    public @Nullable Expression syntaxOf(Expr value) {
        return syntax == null ? null : syntax.get(value);
    }

    public void recordIn(@Nullable Resolution target) {
        resolution = target;
    }

    /// Null unless a definition is being stored or shown.
    public @Nullable Resolution resolution() {
        return resolution;
    }

    public void record(Consumer<Resolution> finding) {
        if (resolution != null) {
            finding.accept(resolution);
        }
    }

    /// What the statement needs, as far as it is bound.
    public RequiredPrivileges privileges() {
        return privileges.build();
    }

    /// Notes a relation that was found by its name.
    public void names(Relation relation) {
        statement().context.onRelation().accept(relation);
        if (relation instanceof ViewDescriptor named) {
            runsCodeOf(named);
        }
        privileges.relation(
                relation, view == null && secured == null && !readsBoundBody, context.schema());
    }

    /// Notes that the statement, or the view being bound, needs a right. Does nothing for what is no named relation.
    ///
    /// @param column its number; 0 for any, negative for the whole relation
    public void needs(Right right, long relation, int column) {
        TableDescriptor written = right == Right.SELECT ? null : context.schema().table(relation);
        if (written != null) {
            runsCodeOf(written);
        }
        privileges.need(reader, relation, right, column);
    }

    /// Throws 42501 if the statement's role [distrusts][Principal#distrusts] the owner of an object
    /// whose expressions or functions become part of the statement.
    public void runsCodeOf(CatalogObject object) {
        Principal role = context.role();
        if (role != null) {
            role.requireTrusted(object, context.schema());
        }
    }

    /// Notes that the statement reads a column.
    public void reads(Scope.Column column) {
        needs(Right.SELECT, column.tableOid(), column.number());
    }

    /// Notes that changes through the view being bound go to this relation.
    ///
    /// @param columns for each column of the view, the number of the relation's; 0 if it is computed
    public void changesGoTo(Relation base, int[] columns) {
        privileges.base(
                Check.present(view, "a view is being bound").oid(), reader, base.oid(), columns);
    }

    public Functions functions() {
        return functions;
    }

    public BindContext context() {
        return context;
    }

    public ParameterTypes parameters() {
        return parameters;
    }

    public OpenLiterals literals() {
        return literals;
    }

    /// Counts an expression that is being bound.
    public void countExpression() {
        Binding statement = statement();
        statement.writtenExpressions++;
        statement.expressions++;
        Cancellation.step();
    }

    /// The expressions bound so far, with their repetitions.
    public long expressions() {
        return statement().expressions;
    }

    /// Notes that an operand of `size` expressions stands in further places, as that of BETWEEN does. Nested, that grows
    /// exponentially: 54001.
    public void repeat(long size, int times, int position) {
        Binding statement = statement();
        statement.expressions += size * times;
        if (size > REPEATED_SIZE_MAX && size > REPEATED_FACTOR_MAX * statement.writtenExpressions) {
            throw Errors.error(
                            ErrorCode.STATEMENT_TOO_COMPLEX, "statement is too complex", position)
                    .withDetail("BETWEEN and IN repeat their operands, and are nested too deeply.");
        }
        StatementMemory.addToPlan(size * times * StatementMemory.EXPRESSION_BYTES);
    }

    private Binding statement() {
        return outer == null ? this : outer.statement();
    }

    public int nextCommonTable() {
        return outer == null ? commonTables++ : outer.nextCommonTable();
    }

    /// Says which WITH is that of the whole statement: only there may rows be changed.
    public void allowChangesIn(@Nullable With with, Changes binder) {
        statementWith = with;
        changes = binder;
    }

    /// Null where rows may not be changed in that WITH.
    public @Nullable Changes changesIn(With with) {
        return with == statementWith ? changes : null;
    }

    /// Notes the declared type of an expression, or of the only column of a query.
    public void declare(Node node, DeclaredType type) {
        if (!type.equals(DeclaredType.PLAIN)) {
            declared.put(node, type);
            hasCollations = hasCollations || type.hasCollations();
        }
    }

    public RevisedCalls revised() {
        return new RevisedCalls(context.schema());
    }

    /// False while every expression so far has the default collation, and that has no locale.
    public boolean hasCollations() {
        return hasCollations || context.schema().defaultLocale() != null;
    }

    /// Of a node that has been bound.
    public DeclaredType declaredType(Node node) {
        return declared.getOrDefault(node, DeclaredType.PLAIN);
    }

    /// Notes the column for which the expansion of a `*` made a reference; its name may be ambiguous.
    public void pin(Expression reference, Scope.Column column) {
        starColumns.put(reference, column);
    }

    public Scope.@Nullable Column pinned(Expression reference) {
        return starColumns.get(reference);
    }

    /// Remembers where a reference stands, for errors found later.
    public void place(Expr reference, String name, int position) {
        places.put(reference, new NamePlace(name, position));
    }

    public @Nullable NamePlace placeOf(Expr reference) {
        return places.get(reference);
    }
}
