package io.quorate.sql.session.utility;

import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.ddl.DdlExecutor;
import io.quorate.sql.ddl.online.ConcurrentIndexes;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.TransactionState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The index statements with CONCURRENTLY, which run as several transactions. Where that is impossible
/// they warn and run as the plain statement.
final class ConcurrentStatements {
    private final SessionScope session;
    private final TransactionState transactions;
    private final SchemaManager schemas;
    private final DdlExecutor ddl;
    private final SchemaChange change;
    private final IntegrityStatements integrity;

    ConcurrentStatements(
            SessionScope session,
            SchemaManager schemas,
            DdlExecutor ddl,
            SchemaChange change,
            IntegrityStatements integrity) {
        this.session = session;
        this.schemas = schemas;
        this.ddl = ddl;
        this.change = change;
        this.integrity = integrity;
        transactions = session.transactions();
    }

    /// Returns the command tag; null if the statement is left to run in the session's transaction.
    @Nullable String runIfConcurrent(Statement statement) {
        return switch (statement) {
            case TableStatement.CreateIndex create when create.concurrently() && standsAlone() -> {
                indexes().create(authorized(create, () -> ddl.createIndex(create, true, change)));
                yield "CREATE INDEX";
            }
            case ObjectStatement.Drop drop when drop.concurrently() && standsAlone() -> drop(drop);
            case UtilityStatement.Rebuild rebuild when rebuild.concurrently() && standsAlone() ->
                    rebuild(rebuild);
            default -> null;
        };
    }

    void resume(long table) {
        indexes().resume(table);
    }

    private @Nullable String drop(ObjectStatement.Drop drop) {
        if (drop.names().size() > 1 || drop.cascade()) {
            warn("0A000", "with CASCADE or several indexes");
            return null;
        }
        indexes().drop(authorized(drop, () -> ddl.beginIndexDrop(drop, change)));
        return "DROP INDEX";
    }

    private @Nullable String rebuild(UtilityStatement.Rebuild rebuild) {
        List<Target> targets = integrity.indexesOf(rebuild);
        if (targets.stream().anyMatch(target -> target.index().primary())) {
            warn("0A000", "for a primary key, which holds the rows");
            return null;
        }
        if (targets.stream()
                .anyMatch(target -> transactions.temporary().hasRelation(target.table()))) {
            return null;
        }
        targets.forEach(indexes()::rebuild);
        return "REINDEX";
    }

    /// A first step that restarts may find another object under the name.
    private Supplier<@Nullable Target> authorized(
            Statement statement, Supplier<@Nullable Target> step) {
        return () -> {
            session.authorize(statement, transactions.schema(), session.searchPath());
            return step.get();
        };
    }

    private ConcurrentIndexes indexes() {
        return new ConcurrentIndexes(schemas, change);
    }

    /// Earlier statements of a pipeline share the transaction, as those of a block do.
    private boolean standsAlone() {
        boolean isAlone = !transactions.isInBlock() && transactions.isFresh();
        if (!isAlone) {
            warn("25001", "inside a transaction block");
        }
        return isAlone;
    }

    private void warn(String sqlState, String circumstance) {
        session.notice(
                new Notice(
                        "WARNING",
                        sqlState,
                        "CONCURRENTLY has no effect " + circumstance,
                        "Writes to the table wait until the transaction ends.",
                        null));
    }
}
