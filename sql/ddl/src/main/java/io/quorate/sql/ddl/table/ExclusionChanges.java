package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableStatement.CreateIndex;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Creates EXCLUDE constraints, and finds those that a change affects.
public final class ExclusionChanges {
    private final BuildSession session;
    private final SchemaTransaction changes;

    public ExclusionChanges(BuildSession session) {
        this.session = session;
        changes = session.changes();
    }

    /// Builds the index and checks the existing rows, while writes to the table are blocked.
    public void add(Constraint.Exclude written, TableDescriptor found) {
        if (found.isPartitioned()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "exclusion constraints are not supported on partitioned tables")
                    .withPosition(written.position());
        }
        requireMethod(written);
        WrittenParameters parameters =
                WrittenParameters.ofNewIndex(written.storage(), written.method(), session);
        TableDescriptor table = changes.takeOver(found);
        List<IndexElement> elements = new ArrayList<>();
        List<Integer> equal = new ArrayList<>();
        List<Integer> overlapping = new ArrayList<>();
        List<Integer> adjacent = new ArrayList<>();
        for (int i = 0; i < written.elements().size(); i++) {
            elements.add(checked(written, i, table));
            switch (written.operators().get(i).symbol()) {
                case "=" -> equal.add(i);
                case "&&" -> overlapping.add(i);
                default -> adjacent.add(i);
            }
        }
        List<Integer> stored = new ArrayList<>(equal);
        stored.addAll(overlapping);
        stored.addAll(adjacent);
        String name = nameOf(written, table);
        IndexChanges.create(
                statement(written, name, stored.stream().map(elements::get).toList(), table),
                table,
                false,
                session);
        TableDescriptor indexed = changes.current(table);
        IndexDescriptor index =
                indexed.secondary()
                        .getLast()
                        .asConstraint(name, false)
                        .withDeferral(TableBuilder.deferral(written.deferral()))
                        .with(
                                new IndexAttribute.Exclusion(
                                        written.method().equals(GistElements.METHOD),
                                        equal.size(),
                                        IntStream.range(0, stored.size())
                                                .mapToObj(stored::indexOf)
                                                .toList()));
        if (!adjacent.isEmpty()) {
            index = index.with(new IndexAttribute.Adjacency(adjacent.size()));
        }
        index = parameters.applyTo(index);
        IndexCollations.requireEnforceable(index, indexed);
        Backfill.checkExclusion(indexed, index, session);
        changes.put(indexed.withIndex(index));
    }

    /// For LIKE.
    static void refuseCopyToPartitioned(IndexDescriptor index, TableDescriptor made) {
        if (index.isExclusion() && made.isPartitioned()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot create exclusion constraints on partitioned table \"%s\""
                            .formatted(made.name()));
        }
    }

    private static void requireMethod(Constraint.Exclude written) {
        String method = written.method();
        switch (method) {
            case "btree", "hash", GistElements.METHOD -> {}
            case "gin", "brin", "bloom" ->
                    throw GistElements.lacks(method, "exclusion constraints");
            case "spgist" ->
                    throw DdlErrors.unsupported("access method \"spgist\"", written.position());
            default ->
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "access method \"" + method + "\" does not exist");
        }
    }

    /// An element whose type and operator suit the method, as the index takes it.
    private IndexElement checked(Constraint.Exclude written, int place, TableDescriptor table) {
        IndexElement element = written.elements().get(place);
        if (element.expression() instanceof Expression.ColumnReference column
                && column.parts().size() == 1
                && table.column(column.last()) == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"" + column.last() + "\" named in key does not exist");
        }
        SqlType type = GistElements.typeOf(element, table, session);
        boolean isGist = written.method().equals(GistElements.METHOD);
        if (written.method().equals("hash")) {
            GistElements.refuseOrder(element, "hash");
        }
        if (!isGist && element.operatorClass() != null) {
            BtreeOperatorClasses.requireOwnEquality(element.operatorClass().last(), type);
        }
        IndexElement taken =
                isGist ? GistElements.ordered(element, type, changes.known()) : element;
        OperatorName operator = written.operators().get(place);
        String symbol = operator.symbol();
        boolean isEnforced =
                symbol.equals("=")
                        || ((symbol.equals("&&") || symbol.equals("-|-"))
                                && isGist
                                && isRange(type));
        if (!isEnforced || !operator.schema().isEmpty()) {
            // Throws if there is no such operator.
            session.definitions()
                    .typeOfIndexed(
                            new Expression.BinaryOperator(
                                    operator, element.expression(), element.expression(), 0),
                            false,
                            table);
        }
        if (!isEnforced) {
            throw isGist && !isRange(type) && symbol.equals("<>")
                    ? DdlErrors.unsupported(
                            "operator " + symbol + " in EXCLUDE", operator.position())
                    : new QuorateException(
                                    ErrorCode.WRONG_OBJECT_TYPE,
                                    "operator %s cannot exclude values of type %s with access method \"%s\""
                                            .formatted(symbol, type.format(), written.method()))
                            .withHint("Use =, or && or -|- on ranges with USING gist.");
        }
        return taken;
    }

    private static boolean isRange(SqlType type) {
        return type.kind() == TypeKind.RANGE || type.kind() == TypeKind.MULTIRANGE;
    }

    private String nameOf(Constraint.Exclude written, TableDescriptor table) {
        Name given = written.name();
        if (given != null) {
            ConstraintChanges.refuseTaken(table, given.text());
            return given.text();
        }
        String columns =
                String.join(
                        "_",
                        IndexChanges.columnNames(
                                statement(written, "", written.elements(), table)));
        ObjectNames names = new ObjectNames(changes.known());
        String name;
        do {
            name = names.choose(table.schema(), table.name(), columns, "excl");
        } while (table.hasConstraint(name));
        return name;
    }

    private static CreateIndex statement(
            Constraint.Exclude written,
            String name,
            List<IndexElement> elements,
            TableDescriptor table) {
        int position = written.position();
        return new CreateIndex(
                false,
                false,
                false,
                new Name(name, position),
                new QualifiedName(List.of(table.schema(), table.name()), position),
                false,
                written.method().equals("hash") ? "hash" : "btree",
                elements,
                written.include().stream().map(ExclusionChanges::element).toList(),
                false,
                List.of(),
                written.tablespace(),
                written.where(),
                position);
    }

    private static IndexElement element(Name column) {
        return new IndexElement(
                new Expression.ColumnReference(List.of(column.text()), column.position()),
                null,
                null,
                List.of(),
                SortItem.Direction.DEFAULT,
                SortItem.Nulls.DEFAULT,
                column.position());
    }

    /// After ALTER COLUMN TYPE: the operators and classes must exist for the new types.
    static void requireTypes(TableDescriptor table, Schema schema) {
        for (IndexDescriptor index : table.exclusions()) {
            IndexAttribute.Exclusion exclusion =
                    Check.present(index.attribute(IndexAttribute.Exclusion.class), "it is one");
            int[] positions = table.positionsOf(index);
            for (int i = 0; exclusion.isGist() && i < positions.length; i++) {
                SqlType type = table.columns().get(positions[i]).type();
                GistElements.defaultClass(type, schema);
                if (i >= exclusion.equalities() && !isRange(type)) {
                    throw new QuorateException(
                                    ErrorCode.UNDEFINED_FUNCTION,
                                    "operator does not exist: %s %s %s"
                                            .formatted(
                                                    type.format(),
                                                    index.exclusionOperator(i),
                                                    type.format()))
                            .withHint(
                                    "No operator matches the given name and argument types. You"
                                            + " might need to add explicit type casts.");
                }
            }
        }
    }
}
