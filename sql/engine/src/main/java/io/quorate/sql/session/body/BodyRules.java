package io.quorate.sql.session.body;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.txn.api.Isolation;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Which statements a routine may run, and which errors it may handle.
public final class BodyRules {
    /// Missing features, the limits of a node, and session state such as `currval`.
    private static final List<String> DELEGATE_ERRORS = List.of("0A", "53", "54", "55000");

    private BodyRules() {}

    /// Whether a routine could meet the error only because it runs in a delegate.
    public static boolean mayComeFromDelegate(QuorateException error) {
        return DELEGATE_ERRORS.stream().anyMatch(error.code().sqlState()::startsWith);
    }

    /// Throws for a utility statement that only a client can run.
    static void requireAllowed(BodyStatement statement) {
        switch (statement.tree()) {
            case TransactionStatement.SetTransaction _, TransactionStatement.SetConstraints _ -> {}
            case TransactionStatement _, UtilityStatement.AsOf _, UtilityStatement.Copy _ ->
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            (statement.tree() instanceof UtilityStatement.AsOf
                                            ? "AS OF SYSTEM TIME"
                                            : commandOf(statement))
                                    + " is not allowed in a function");
            case TableStatement.CreateTableAs create
                    when create.source() instanceof UtilityStatement.AsOf ->
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "AS OF SYSTEM TIME is not allowed in a function");
            case UtilityStatement.AlterSystem _ -> throw notInFunction("ALTER SYSTEM");
            case UtilityStatement.Vacuum vacuum when vacuum.vacuum() ->
                    throw notInFunction("VACUUM");
            case UtilityStatement.AlterNode _, UtilityStatement.DrainNode _ ->
                    throw notInFunction("ALTER NODE");
            case UtilityStatement.UpgradeCluster _ -> throw notInFunction("ADMIN UPGRADE CLUSTER");
            case SessionStatement.Discard discard
                    when discard.kind() == SessionStatement.DiscardKind.ALL ->
                    throw notInFunction("DISCARD ALL");
            default -> {}
        }
    }

    /// Names what a statement does to the session beyond the call of its routine, for
    /// [io.quorate.sql.session.setting.SessionRoles#requireUnrestricted]. Returns null if it does
    /// nothing of the kind.
    static @Nullable String actionOnSession(Statement statement) {
        return switch (statement) {
            case UtilityStatement.Prepare _ -> "execute PREPARE";
            case UtilityStatement.Deallocate _ -> "execute DEALLOCATE";
            case UtilityStatement.Execute _ -> "execute EXECUTE";
            case UtilityStatement.Explain explain -> actionOnSession(explain.statement());
            case UtilityStatement.CloseCursor close when close.name() == null -> "execute CLOSE";
            case UtilityStatement.DeclareCursor cursor when cursor.hold() ->
                    "create a cursor WITH HOLD";
            case SessionStatement.Listen _ -> "execute LISTEN";
            case SessionStatement.Unlisten _ -> "execute UNLISTEN";
            case SessionStatement.Discard _ -> "execute DISCARD";
            case TableStatement.CreateTable create -> creation(create.persistence(), create.name());
            case TableStatement.CreateTableAs create ->
                    create.source() instanceof UtilityStatement.Execute execute
                            ? actionOnSession(execute)
                            : creation(create.persistence(), create.name());
            default -> null;
        };
    }

    private static @Nullable String creation(Persistence persistence, QualifiedName name) {
        return persistence == Persistence.TEMPORARY
                        || name.qualifier().stream().anyMatch(Schema::isTemporary)
                ? "create temporary table"
                : null;
    }

    private static QuorateException notInFunction(String command) {
        return new QuorateException(
                ErrorCode.ACTIVE_SQL_TRANSACTION, command + " cannot be executed from a function");
    }

    /// Whether the queries inside a utility statement can name variables.
    static boolean takesVariables(Statement utility) {
        return utility instanceof UtilityStatement.Explain
                || utility instanceof UtilityStatement.DeclareCursor
                || utility instanceof UtilityStatement.Call
                || utility instanceof ObjectStatement.InvalidateConstraints
                || (utility instanceof TableStatement.CreateTableAs create
                        && !create.materializedView());
    }

    static QuorateException notInReadingFunction(String command) {
        return new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                command + " is not allowed in a non-volatile function");
    }

    static String commandOf(BodyStatement statement, PhysicalPlan plan) {
        Statement tree =
                statement.tree() instanceof UtilityStatement.DeclareCursor cursor
                        ? cursor.query()
                        : statement.tree();
        return tree instanceof Query query && !query.locking().isEmpty()
                ? "SELECT FOR " + query.locking().getFirst().strength().name().replace('_', ' ')
                : plan.kind().name();
    }

    /// The first words of a utility statement.
    static String commandOf(BodyStatement statement) {
        Lexer words = new Lexer(statement.text());
        String first = words.next().text().toUpperCase(Locale.ROOT);
        return Set.of("CREATE", "ALTER", "DROP").contains(first)
                ? first + " " + words.next().text().toUpperCase(Locale.ROOT)
                : first;
    }

    /// False for what does not come from the routine's own work. Handling it would hide a restart or a failure of the
    /// cluster as an error of the application.
    public static boolean mayHandle(QuorateException error, SessionTransaction transactions) {
        Restart reason = Restart.of(error);
        // A routine runs in a session, so no caller is left to act on NEEDS_SESSION.
        if (reason != null && reason != Restart.NEEDS_SESSION) {
            return false;
        }
        return switch (error.code()) {
            // At READ COMMITTED it means a lost lock or a schema change. A statement that stands
            // alone runs again.
            case SERIALIZATION_FAILURE ->
                    transactions.active().isolation() != Isolation.READ_COMMITTED
                            && !transactions.block().isAlone();
            default -> error.code().fault() != ErrorCode.Fault.CLUSTER;
        };
    }
}
