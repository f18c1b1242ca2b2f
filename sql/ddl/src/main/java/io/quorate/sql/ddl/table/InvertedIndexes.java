package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexAttribute.ColumnClass;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableStatement.CreateIndex;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// What `USING gin` and `USING gist` add to an index: the choice and the checks of its operator classes.
public final class InvertedIndexes {
    private static final int COLUMNS_MAX = 32;

    /// The classes that take the option `siglen`.
    private static final Set<String> SIGNATURE_CLASSES =
            Set.of(
                    "tsvector_ops",
                    "gist_trgm_ops",
                    "gist_hstore_ops",
                    "gist_ltree_ops",
                    "gist__ltree_ops",
                    "gist__intbig_ops");

    /// The class that takes the option `numranges`.
    private static final String RANGES_CLASS = "gist__int_ops";

    private InvertedIndexes() {}

    public static boolean isAskedFor(CreateIndex statement) {
        return statement.method().equals(OperatorClass.GIN)
                || statement.method().equals(OperatorClass.GIST);
    }

    /// Throws for the clauses that only an ordered index has.
    static void refuseUnsupported(CreateIndex statement) {
        String clause = null;
        if (statement.unique()) {
            clause = "unique indexes";
        } else if (!statement.include().isEmpty()
                && !statement.method().equals(OperatorClass.GIST)) {
            clause = "included columns";
        } else if (statement.elements().stream()
                .anyMatch(each -> each.direction() != SortItem.Direction.DEFAULT)) {
            clause = "ASC/DESC options";
        } else if (statement.elements().stream()
                .anyMatch(each -> each.nulls() != SortItem.Nulls.DEFAULT)) {
            clause = "NULLS FIRST/LAST options";
        }
        if (clause != null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "access method \"" + statement.method() + "\" does not support " + clause);
        }
        if (statement.elements().size() > COLUMNS_MAX) {
            throw new QuorateException(
                    ErrorCode.TOO_MANY_COLUMNS,
                    "cannot use more than " + COLUMNS_MAX + " columns in an index");
        }
    }

    /// @param columns those of the index, in its order
    static IndexAttribute.Inverted define(
            CreateIndex statement, List<ColumnDescriptor> columns, CatalogSession session) {
        String method = statement.method();
        List<ColumnClass> classes = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            classes.add(
                    classOf(method, statement.elements().get(i), columns.get(i).type(), session));
        }
        if (method.equals(OperatorClass.GIST)) {
            session.notice(
                    "01000", "access method \"gist\" builds an inverted index, as \"gin\" does");
        }
        return new IndexAttribute.Inverted(method, classes, List.of());
    }

    /// The class that an element names, or else the default of its type.
    static ColumnClass classOf(
            String method, IndexElement element, SqlType type, CatalogSession session) {
        QualifiedName written = element.operatorClass();
        OperatorClass chosen =
                written == null
                        ? defaultClass(method, type, session.changes().known())
                        : named(method, written, session);
        requireAccepts(chosen, type);
        List<Option> options = element.operatorClassOptions();
        boolean takesRanges = chosen.name().equals(RANGES_CLASS);
        if (!options.isEmpty()
                && !takesRanges
                && (chosen.method().equals(OperatorClass.GIN)
                        || !SIGNATURE_CLASSES.contains(chosen.name()))) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "operator class " + chosen.name() + " has no options");
        }
        return new ColumnClass(
                chosen.name(),
                WrittenParameters.ofOperatorClass(options, takesRanges, session)
                        .applyTo(List.of()));
    }

    /// An index after its columns have changed their types. A default class follows the type; any other must accept it.
    static IndexDescriptor retyped(
            IndexDescriptor index,
            TableDescriptor before,
            TableDescriptor after,
            SchemaTransaction changes) {
        Schema schema = changes.known();
        IndexAttribute.Inverted inverted = index.attribute(IndexAttribute.Inverted.class);
        if (inverted == null) {
            return index;
        }
        List<OperatorClass> old = IndexTerms.classesOf(index);
        List<ColumnClass> classes = new ArrayList<>(inverted.classes());
        for (int i = 0; i < classes.size(); i++) {
            OperatorClass chosen = old.get(i);
            SqlType type = after.columnsOf(index).get(i).type();
            SqlType oldType = before.columnsOf(index).get(i).type();
            if (classes.get(i).options().isEmpty()
                    && chosen.equals(
                            InstalledClasses.defaultFor(inverted.method(), oldType, schema))) {
                chosen = defaultClass(inverted.method(), type, schema);
                classes.set(i, new ColumnClass(chosen.name(), List.of()));
            }
            requireAccepts(chosen, type);
        }
        return index.with(
                new IndexAttribute.Inverted(inverted.method(), classes, inverted.options()));
    }

    private static OperatorClass defaultClass(String method, SqlType type, Schema schema) {
        OperatorClass found = InstalledClasses.defaultFor(method, type, schema);
        if (found != null) {
            return found;
        }
        throw noDefaultClass(method, type);
    }

    static QuorateException noDefaultClass(String method, SqlType type) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "data type %s has no default operator class for access method \"%s\""
                                .formatted(type.withTypmod(-1).format(), method))
                .withHint(
                        "You must specify an operator class for the index or define a default"
                                + " operator class for the data type.");
    }

    private static OperatorClass named(String method, QualifiedName name, CatalogSession session) {
        Schema schema = session.changes().known();
        String namespace = ObjectNames.schemaOf(name);
        if (namespace != null && !namespace.equals(Schema.PG_CATALOG)) {
            DdlErrors.requireSchema(namespace, schema, 0);
        }
        OperatorClass found = OperatorClasses.named(method, name.last());
        if (found != null
                && (namespace == null
                        ? InstalledClasses.isVisible(found, schema, session.searchPath())
                        : namespace.equals(InstalledClasses.schemaOf(found, schema)))) {
            return found;
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "operator class \"%s\" does not exist for access method \"%s\""
                        .formatted(String.join(".", name.parts()), method));
    }

    static void requireAccepts(OperatorClass chosen, SqlType type) {
        if (!Casts.isBinaryCoercible(type, chosen.inputType())) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "operator class \"%s\" does not accept data type %s"
                            .formatted(chosen.name(), type.withTypmod(-1).format()));
        }
        SqlType element = type.element();
        if (element != null && element.kind() == TypeKind.RECORD) {
            throw DdlErrors.unsupported("an index on a composite type", 0);
        }
        if (element != null && !Datums.isComparable(element)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "could not identify a comparison function for type " + element.format());
        }
    }
}
