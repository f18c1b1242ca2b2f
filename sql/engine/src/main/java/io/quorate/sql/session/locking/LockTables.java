package io.quorate.sql.session.locking;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// One LOCK TABLE statement. It takes no snapshot.
public final class LockTables {
    private final SessionLocks locks;
    private final Supplier<Schema> schemas;
    private final Supplier<List<String>> searchPaths;
    private final SessionStatement.Lock statement;
    private final TableLockMode mode;

    /// @param schemas gives the schema that the transaction sees at the time of the call
    public LockTables(
            SessionLocks locks,
            Supplier<Schema> schemas,
            Supplier<List<String>> searchPaths,
            SessionStatement.Lock statement) {
        this.locks = locks;
        this.schemas = schemas;
        this.searchPaths = searchPaths;
        this.statement = statement;
        this.mode = TableLockMode.valueOf(statement.mode().name());
    }

    /// The relations that the statement names now.
    public List<Relation> find() {
        return statement.tables().stream().map(table -> find(table.name(), schemas.get())).toList();
    }

    /// Locks the tables in the order written. After a wait the name is looked up again: the table may have been dropped
    /// or replaced.
    public void run() {
        for (TableReference table : statement.tables()) {
            long waits;
            do {
                waits = locks.waits();
                Schema schema = schemas.get();
                lock(find(table.name(), schema), table.only(), schema, new HashSet<>());
            } while (locks.waits() != waits);
        }
    }

    /// A view is locked with all that it reads, and a table with those below it.
    private void lock(Relation relation, boolean only, Schema schema, Set<Long> seen) {
        if (!seen.add(relation.oid())) {
            return;
        }
        long oid = relation.oid();
        if (!statement.nowait()) {
            locks.lock(LockTag.relation(oid), mode, Scope.TRANSACTION);
        } else if (!locks.tryLock(LockTag.relation(oid), mode, Scope.TRANSACTION)) {
            throw new QuorateException(
                    ErrorCode.LOCK_NOT_AVAILABLE,
                    "could not obtain lock on relation \"" + relation.name() + "\"");
        }
        if (relation instanceof TableDescriptor table && !only) {
            schema.childrenOf(table).forEach(child -> lock(child, false, schema, seen));
        }
        if (relation instanceof ViewDescriptor view) {
            for (StoredQuery.Source source : view.query().sources()) {
                Relation read = schema.relation(source.oid());
                if (read != null && !isMaterialized(read)) {
                    lock(read, false, schema, seen);
                }
            }
        }
    }

    private Relation find(QualifiedName name, Schema schema) {
        List<String> searchPath = searchPaths.get();
        String namespace = name.qualifier().isEmpty() ? null : name.qualifier().getLast();
        Relation found = schema.find(namespace, name.last(), searchPath);
        if (schema.findSequence(namespace, name.last(), searchPath) != null
                && (found == null || schema.sequence(found.oid()) != null)) {
            throw cannotLock(name, "sequences");
        }
        if (found != null && isMaterialized(found)) {
            throw cannotLock(name, "materialized views");
        }
        if (found != null) {
            return found;
        }
        if (schema.findTableOfIndex(namespace, name.last(), searchPath) != null) {
            throw cannotLock(name, "indexes");
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_TABLE,
                "relation \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    private static boolean isMaterialized(Relation relation) {
        return relation instanceof TableDescriptor table && table.query() != null;
    }

    private static QuorateException cannotLock(QualifiedName name, String kinds) {
        return new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE, "cannot lock relation \"" + name.last() + "\"")
                .withDetail("This operation is not supported for " + kinds + ".");
    }
}
