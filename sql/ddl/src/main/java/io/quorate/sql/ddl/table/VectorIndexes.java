package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.parse.ast.TableStatement.CreateIndex;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// What `USING hnsw` and `USING ivfflat` add to an index: its operator class and options, with
/// pgvector's limits.
final class VectorIndexes {
    private static final int DEFAULT_CONNECTIONS = 16;
    private static final int DEFAULT_CONSTRUCTION = 64;

    private VectorIndexes() {}

    static void refuseUnsupported(CreateIndex statement, CatalogSession session) {
        if (session.changes().known().database().extension(AvailableExtension.VECTOR.sqlName())
                == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "access method \"" + statement.method() + "\" does not exist");
        }
        InvertedIndexes.refuseUnsupported(statement);
        if (statement.elements().size() > 1) {
            throw GistElements.lacks(statement.method(), "multicolumn indexes");
        }
    }

    /// @param type of the index's column
    static IndexAttribute.Vector define(
            CreateIndex statement, SqlType type, CatalogSession session) {
        String method = statement.method();
        IndexAttribute.Vector vector =
                new IndexAttribute.Vector(
                        method,
                        InvertedIndexes.classOf(
                                        method, statement.elements().getFirst(), type, session)
                                .name(),
                        List.of());
        requireDimensions(vector, type);
        return vector;
    }

    /// Throws 22023 if the options of a new vector index contradict each other.
    static void checkOptions(IndexDescriptor index) {
        IndexAttribute.Vector vector = index.attribute(IndexAttribute.Vector.class);
        if (vector != null
                && vector.option("ef_construction", DEFAULT_CONSTRUCTION)
                        < 2 * vector.option("m", DEFAULT_CONNECTIONS)) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "ef_construction must be greater than or equal to 2 * m");
        }
    }

    /// Throws unless the table's vector indexes accept the types that their columns have now.
    static void requireTypes(TableDescriptor table) {
        for (IndexDescriptor index : table.secondary()) {
            IndexAttribute.Vector vector = index.attribute(IndexAttribute.Vector.class);
            if (vector != null) {
                SqlType type = table.columnsOf(index).getFirst().type();
                InvertedIndexes.requireAccepts(InstalledClasses.of(index).getFirst(), type);
                requireDimensions(vector, type);
            }
        }
    }

    private static void requireDimensions(IndexAttribute.Vector vector, SqlType type) {
        VectorClasses.Ordering ordering = VectorClasses.orderingOf(vector.operatorClass());
        if (!type.sameTypeAs(ordering.type())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "type not supported for " + vector.method() + " index");
        }
        if (type.typmod() < 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "column does not have dimensions");
        }
        if (type.typmod() > ordering.dimensionsMax()) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "column cannot have more than %d dimensions for %s index"
                            .formatted(ordering.dimensionsMax(), vector.method()));
        }
    }
}
