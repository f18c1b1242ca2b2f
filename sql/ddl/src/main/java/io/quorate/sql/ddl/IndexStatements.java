package io.quorate.sql.ddl;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.TableStatement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs CREATE INDEX, and the steps of the concurrent forms of CREATE INDEX and DROP INDEX.
public final class IndexStatements {
    private final DdlSession session;

    public IndexStatements(DdlSession session) {
        this.session = session;
    }

    /// @param isOnline whether to add the index empty, as the first step of a concurrent build
    /// @return the index if that build has to follow
    public @Nullable Target create(TableStatement.CreateIndex statement, boolean isOnline) {
        TableDescriptor table = Relations.requireTable(statement.table(), session);
        if (statement.ifNotExists()) {
            if (isOnline) {
                session.changes().lock(DdlLock.ONLINE, table);
            } else {
                session.changes().lock(DdlLock.KEEP_ROWS, table);
            }
        }
        if (statement.unique()) {
            List<String> columns = new ArrayList<>();
            for (TableStatement.IndexElement element : statement.elements()) {
                if (element.expression() instanceof Expression.ColumnReference column) {
                    columns.add(column.last());
                }
            }
            PartitionKeys.checkKey(table, false, columns);
        }
        return table.isPartitioned()
                ? new TreeIndexes(session).create(statement, table, isOnline)
                : IndexChanges.create(statement, table, isOnline, session);
    }

    /// See [TreeIndexes#copyTo].
    public @Nullable Target copyTo(long partition, Target above) {
        return new TreeIndexes(session).copyTo(partition, above);
    }

    /// Drops an index with its copies, if it is still there.
    public void drop(Target target) {
        TableDescriptor table = session.changes().known().table(target.table());
        IndexDescriptor index = table == null ? null : table.index(target.index().oid());
        if (table != null && index != null) {
            Drops.drop(List.of(Drops.relation(index.oid())), false, session);
        }
    }

    /// The first step of DROP INDEX CONCURRENTLY; null if nothing is left to do.
    public @Nullable Target beginDrop(ObjectStatement.Drop statement) {
        return new Drops(statement, session).beginIndexDrop();
    }
}
