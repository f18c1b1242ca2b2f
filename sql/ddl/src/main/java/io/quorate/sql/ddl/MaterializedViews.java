package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.parse.ast.ObjectStatement.RefreshMaterializedView;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.Arrays;

/// REFRESH MATERIALIZED VIEW. A view is filled under a number that
/// nobody reads yet, and those who read it see the old answer until the change commits, CONCURRENTLY or
/// not.
final class MaterializedViews {
    private MaterializedViews() {}

    static void refresh(RefreshMaterializedView statement, BuildSession session) {
        TableDescriptor found = find(statement.name(), session);
        MaterializedQuery query = found.query();
        if (query == null) {
            throw notMaterialized(found);
        }
        if (statement.concurrently()) {
            refuseConcurrently(statement, found, query);
            session.changes().lock(DdlLock.REFRESH, found);
        } else {
            session.changes().lock(DdlLock.DISCARD, found);
        }
        TableDescriptor refreshed =
                found.withStorage(session.newId())
                        .change()
                        .query(query.withPopulated(statement.withData()))
                        .build();
        if (statement.withData()) {
            new Backfill(session).fillView(refreshed);
        }
        session.changes().put(refreshed);
    }

    private static TableDescriptor find(QualifiedName name, BuildSession session) {
        Relation found = Relations.find(name, session);
        if (found == null) {
            throw DdlErrors.noRelation(name);
        }
        if (!(found instanceof TableDescriptor table)) {
            throw notMaterialized(found);
        }
        return table;
    }

    private static QuorateException notMaterialized(Relation relation) {
        return new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "\"" + relation.name() + "\" is not a materialized view");
    }

    private static void refuseConcurrently(
            RefreshMaterializedView statement, TableDescriptor view, MaterializedQuery query) {
        if (!query.populated()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "CONCURRENTLY cannot be used when the materialized view is not populated");
        }
        if (!statement.withData()) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "CONCURRENTLY and WITH NO DATA options cannot be used together");
        }
        for (IndexDescriptor index : view.secondary()) {
            boolean isOverColumns =
                    Arrays.stream(view.positionsOf(index))
                            .noneMatch(position -> view.columns().get(position).isHidden());
            if (index.unique() && index.isValid() && !index.isPartial() && isOverColumns) {
                return;
            }
        }
        throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot refresh materialized view \""
                                + view.schema()
                                + "."
                                + view.name()
                                + "\" concurrently")
                .withHint(
                        "Create a unique index with no WHERE clause on one or more columns of the"
                                + " materialized view.");
    }
}
