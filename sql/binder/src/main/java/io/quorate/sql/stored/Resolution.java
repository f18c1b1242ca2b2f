package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression.Join;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the binder found the nodes of one syntax tree to mean. The binder calls the public methods; this
/// package reads the maps, which are keyed by node identity and never iterated.
public final class Resolution {
    final Map<Node, Expr> values = new IdentityHashMap<>();
    final Map<Node, Expr.Constant> literals = new IdentityHashMap<>();
    final Set<Node> literalsOfSeveralTypes = Collections.newSetFromMap(new IdentityHashMap<>());
    final Map<Node, SqlType> rowTypes = new IdentityHashMap<>();
    final Map<Node, Long> userTypes = new IdentityHashMap<>();
    final Map<Node, Long> collations = new IdentityHashMap<>();
    final Map<Node, BoundSql.FieldId> fields = new IdentityHashMap<>();
    final Map<Node, List<RangeEntry.Column>> columns = new IdentityHashMap<>();
    final Map<Node, @Nullable RangeEntry> wholeRows = new IdentityHashMap<>();
    final Map<Node, String> outputNames = new IdentityHashMap<>();
    final Map<Node, RangeEntry> entries = new IdentityHashMap<>();
    final Map<Node, Relation> relations = new IdentityHashMap<>();
    final Map<Node, RoutineDescriptor> routines = new IdentityHashMap<>();
    final Map<Node, Set<Long>> operators = new IdentityHashMap<>();
    final Set<Long> operatorsWithTwins = new HashSet<>();
    final Map<Node, BoundSql.Conversion> casts = new IdentityHashMap<>();
    final Set<Node> domainArguments = Collections.newSetFromMap(new IdentityHashMap<>());
    final Map<Node, List<Name>> joinColumns = new IdentityHashMap<>();
    final Map<Node, Integer> firstColumns = new IdentityHashMap<>();
    final Map<Node, Compound.Row> expandedRows = new IdentityHashMap<>();
    final Map<Node, Expression> attributeCalls = new IdentityHashMap<>();
    final Map<Node, Compound.Json> jsonCalls = new IdentityHashMap<>();
    final Map<Node, List<RangeEntry>> rowVersions = new IdentityHashMap<>();
    final Map<Node, Parameter> parameters = new IdentityHashMap<>();
    final Map<Node, List<DataStatement.Target>> insertedColumns = new IdentityHashMap<>();
    final Map<Node, String> writtenColumns = new IdentityHashMap<>();
    final Map<Node, IndexDescriptor> constraints = new IdentityHashMap<>();
    private final Map<Expr, Expression> written = new IdentityHashMap<>();
    private final Set<Use> keys = new LinkedHashSet<>();

    /// An input parameter of a routine, counted from 1, or a field of it.
    record Parameter(int number, BoundSql.@Nullable FieldId field) {}

    /// @param reference a name, or `name.*`
    public void parameter(Expression reference, int number, BoundSql.@Nullable FieldId field) {
        parameters.put(reference, new Parameter(number, field));
    }

    /// The columns that an INSERT without a column list fills.
    public void insertedColumns(Query source, List<DataStatement.Target> targets) {
        insertedColumns.put(keyOf(source), targets);
    }

    /// The INSERT of a MERGE has only a row in the tree.
    static Node keyOf(Query source) {
        return source.body() instanceof Query.Values values ? values.rows().getFirst() : source;
    }

    /// The current name of a column that is written to.
    public void writtenColumn(DataStatement.Target target, String name) {
        writtenColumns.put(target.column(), name);
    }

    /// The index of ON CONFLICT ON CONSTRAINT.
    public void constraint(Name name, IndexDescriptor index) {
        constraints.put(name, index);
    }

    /// The statement binds only while the table has the constraint of this index.
    public void reliesOn(TableDescriptor table, IndexDescriptor key) {
        keys.add(new Use(key.oid(), 0));
        table.visibleColumns().stream()
                .filter(column -> key.isAbout(column.id()))
                .forEach(column -> keys.add(new Use(table.oid(), column.id())));
    }

    /// The indexes of [#reliesOn], and their columns.
    public Set<Use> keys() {
        return Collections.unmodifiableSet(keys);
    }

    public void bound(Expression expression, Expr value) {
        values.put(expression, value);
        written.putIfAbsent(value, expression);
    }

    /// An untyped literal was read as a value of some type.
    public void typed(Expr literal, Expr.Constant value) {
        Expression node = written.get(literal);
        if (node != null) {
            Expr.Constant before = literals.put(node, value);
            if (before != null && !before.type().equals(value.type())) {
                literalsOfSeveralTypes.add(node);
            }
        }
    }

    /// A row constructor became a value of a composite type.
    public void composite(Expr.Row row, SqlType type) {
        if (written.get(row) instanceof Compound.Row node) {
            rowTypes.put(node, type);
        }
    }

    /// `t.f` stands for a call, which `spelled` writes as `f(t.*)`.
    public void attributeCall(Expression attribute, Expression spelled) {
        attributeCalls.put(attribute, spelled);
    }

    /// A call is of SQL/JSON. `spelled` has the same operands, and its default clauses written out.
    public void jsonCall(Expression call, Compound.Json spelled) {
        jsonCalls.put(call, spelled);
    }

    /// The RETURNING of the change with this target names the old or the new row.
    public void rowVersion(QualifiedName target, RangeEntry entry) {
        rowVersions.computeIfAbsent(target, _ -> new ArrayList<>()).add(entry);
    }

    /// The stars of a row were written out.
    public void expanded(Compound.Row row, Compound.Row expanded) {
        expandedRows.put(row, expanded);
    }

    public void userType(TypeName name, long oid) {
        userTypes.put(name, oid);
    }

    /// The name of a user's collation, or of a predefined one that a user's could hide.
    public void collation(QualifiedName name, long oid) {
        collations.put(name, oid);
    }

    public void field(Expression.Accessor.Field access, SqlType of) {
        for (SqlType.Field field : of.fields()) {
            // The fields of a function's output parameters have no type to be numbered in.
            if (field.name().equals(access.name()) && !of.sameTypeAs(SqlType.RECORD)) {
                fields.put(access, new BoundSql.FieldId(of.oid(), field.number()));
            }
        }
    }

    /// The column of a column reference, or the columns of a `*`.
    public void columns(Expression reference, List<RangeEntry.Column> found) {
        columns.put(reference, found);
    }

    /// @param entry null outside a query
    public void wholeRow(Expression reference, @Nullable RangeEntry entry) {
        wholeRows.put(reference, entry);
    }

    public void outputName(Query.SelectItem item, String name) {
        outputNames.put(item, name);
    }

    /// @param element an item of FROM, the alias of a USING clause, the name of a change's target, or ON CONFLICT for `excluded`
    public void entry(Node element, RangeEntry entry) {
        entries.put(element, entry);
    }

    /// @param reference an item of FROM, or the name of a change's target
    public void relation(Node reference, Relation relation) {
        relations.put(reference, relation);
    }

    /// @param domains for each argument, the domain that the routine takes, or 0
    public void routine(
            Expression.FunctionCall call, RoutineDescriptor routine, List<Long> domains) {
        routines.put(call, routine);
        for (int i = 0; i < call.arguments().size(); i++) {
            if (domains.get(i) != 0) {
                domainArguments.add(call.arguments().get(i).value());
            }
        }
    }

    /// Notes an operator of an expression. Throws 0A000 if no node could hold a user's.
    ///
    /// @param oid 0 for a built-in operator
    public void operator(@Nullable Expression site, long oid) {
        if (site != null) {
            operators.computeIfAbsent(site, _ -> new LinkedHashSet<>()).add(oid);
        } else if (oid != 0) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "a definition cannot use a user-defined operator in JOIN ... USING")
                    .withHint("Use JOIN ... ON.");
        }
    }

    /// Notes that a built-in operator has the symbol and operand types of this user's operator.
    public void hasBuiltInTwin(long operator) {
        operatorsWithTwins.add(operator);
    }

    boolean hasUserOperator(Node node) {
        return operators.getOrDefault(node, Set.of()).stream().anyMatch(oid -> oid != 0);
    }

    /// Notes a user's cast. Throws 0A000 if its operand has no node, as a column of a set operation may not.
    public void cast(@Nullable Expression operand, BoundSql.Conversion conversion) {
        if (operand == null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "a definition cannot apply a user-defined cast implicitly at this place")
                    .withHint("Add an explicit cast.");
        }
        casts.put(operand, conversion);
    }

    /// The columns that a NATURAL join compares.
    public void joinColumns(Join join, List<Name> names) {
        joinColumns.put(join, names);
    }

    /// Where the columns of a function in FROM begin among those of its entry.
    public void firstColumn(Expression call, int index) {
        firstColumns.put(call, index);
    }

    public RangeEntry entryOf(Node element) {
        return Check.present(entries.get(element), "every item of FROM was bound");
    }

    SqlType typeOf(Expression expression) {
        return Check.present(values.get(expression), "the expression was bound").type();
    }
}
