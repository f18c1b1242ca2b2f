package io.quorate.sql.session;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.bind.TypeBinder;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.ExecutionContext;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.type.DateTimes;
import io.quorate.sql.type.Interval;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeText;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The statements around the ones that read and change rows: each has a method here or in the class
/// named for its family, and a command tag.
final class Utilities {
    private final SqlSession session;

    private final Settings settings;
    private final TransactionState transactions;
    private final SchemaStatements schemaStatements;
    private final IntegrityStatements integrity;
    private final CopyStatements copies;
    private final Explanations explanations;
    private final CursorStatements cursors;
    private final PrepareStatements prepared;

    Utilities(
            SqlSession session,
            Services services,
            Settings settings,
            TransactionState transactions,
            Cursors openCursors) {
        this.session = session;

        this.settings = settings;
        this.transactions = transactions;
        schemaStatements = new SchemaStatements(session, services, transactions);
        integrity = new IntegrityStatements(session, services, transactions, schemaStatements);
        copies = new CopyStatements(session, services, transactions);
        prepared = new PrepareStatements(session, schemaStatements);
        explanations = new Explanations(session, services, prepared);
        cursors = new CursorStatements(session, transactions, openCursors);
    }

    /// For a new statement of the session's transaction.
    ExecutionContext newContext() {
        return schemaStatements.context(transactions.schema());
    }

    /// The statements that a failed transaction still takes.
    static boolean endsFailure(Statement statement) {
        return statement instanceof TransactionStatement.Commit
                || statement instanceof TransactionStatement.Rollback
                || statement instanceof TransactionStatement.RollbackTo;
    }

    /// The columns a statement returns; null for none.
    @Nullable List<OutputColumn> columnsOf(Statement statement) {
        return switch (statement) {
            case SessionStatement.Show show -> showColumns(show.name());
            case UtilityStatement.Explain explain ->
                    List.of(OutputColumn.computed("QUERY PLAN", Explanations.typeOf(explain)));
            case UtilityStatement.Execute execute -> prepared.columnsOf(execute);
            case UtilityStatement.Fetch fetch -> {
                StatementHandle cursor = cursors.statementOf(fetch);
                yield cursor == null ? null : PrepareStatements.columnsOf(cursor);
            }
            default -> null;
        };
    }

    /// @param text what was sent
    UtilityResult run(Statement statement, String text) {
        if (!endsFailure(statement)) {
            transactions.requireUsable();
        }
        return switch (statement) {
            case TransactionStatement transaction -> done(transaction(transaction));
            case SessionStatement.Set set -> done(set(set));
            case SessionStatement.Show show -> show(show.name());
            case SessionStatement.Reset reset -> done(reset(reset.name()));
            case SessionStatement.Discard discard -> done(discard(discard));
            case SessionStatement.Listen _,
                    SessionStatement.Notify _,
                    SessionStatement.Unlisten _ ->
                    throw unsupported("LISTEN and NOTIFY", statement.position());
            case SessionStatement.Lock lock -> throw unsupported("LOCK TABLE", lock.position());
            case TableStatement table -> done(schemaStatements.run(table));
            case ObjectStatement object -> done(schemaStatements.run(object));
            case RoleStatement role -> done(schemaStatements.run(role));
            case UtilityStatement.Copy copy -> copies.run(copy);
            case UtilityStatement.Explain explain -> explanations.run(explain);
            case UtilityStatement.Prepare prepare -> done(prepared.prepare(prepare, text));
            case UtilityStatement.Execute execute -> prepared.execute(execute);
            case UtilityStatement.Deallocate deallocate -> done(prepared.deallocate(deallocate));
            case UtilityStatement.Vacuum vacuum -> done(vacuum(vacuum));
            case UtilityStatement.Checkpoint _ -> done("CHECKPOINT");
            case UtilityStatement.DeclareCursor declare -> done(cursors.declare(declare));
            case UtilityStatement.Fetch fetch -> cursors.fetch(fetch);
            case UtilityStatement.CloseCursor close -> done(cursors.close(close));
            case UtilityStatement.Rebuild rebuild -> done(integrity.rebuild(rebuild));
            case UtilityStatement.CheckTables check -> done(integrity.check(check));
            case UtilityStatement.Do code -> throw unsupported("DO", code.position());
            case UtilityStatement.Call call -> throw unsupported("CALL", call.position());
            case Statement.Unsupported other ->
                    throw unsupported(other.command(), other.position());
            case Query query -> throw misplaced(query);
            case DataStatement data -> throw misplaced(data);
        };
    }

    private static IllegalStateException misplaced(Statement statement) {
        return new IllegalStateException("has a plan: " + statement.getClass().getSimpleName());
    }

    private static UtilityResult done(String tag) {
        return new UtilityResult.Done(tag);
    }

    private String transaction(TransactionStatement statement) {
        return switch (statement) {
            case TransactionStatement.Begin begin -> {
                if (!transactions.begin()) {
                    warn("25001", "there is already a transaction in progress");
                }
                session.calls().beginStatement(transactions.schema());
                applyModes(begin.modes(), "transaction_isolation", "transaction_read_only", true);
                yield begin.start() ? "START TRANSACTION" : "BEGIN";
            }
            case TransactionStatement.Commit commit ->
                    end("COMMIT", commit.chain(), transactions::commit);
            case TransactionStatement.Rollback rollback ->
                    end(
                            "ROLLBACK",
                            rollback.chain(),
                            () -> {
                                transactions.rollback();
                                return false;
                            });
            case TransactionStatement.Savepoint savepoint -> {
                requireBlock("SAVEPOINT");
                transactions.savepoint(savepoint.name().text());
                yield "SAVEPOINT";
            }
            case TransactionStatement.Release release -> {
                requireBlock("RELEASE SAVEPOINT");
                transactions.release(release.name().text());
                yield "RELEASE";
            }
            case TransactionStatement.RollbackTo rollback -> {
                requireBlock("ROLLBACK TO SAVEPOINT");
                transactions.rollbackTo(rollback.name().text());
                yield "ROLLBACK";
            }
            case TransactionStatement.SetTransaction set -> {
                setTransaction(set);
                yield "SET";
            }
            case TransactionStatement.SetConstraints set -> {
                if (!transactions.isExplicit()) {
                    warn("25P01", "SET CONSTRAINTS can only be used in transaction blocks");
                }
                new ConstraintModes(session, transactions).set(set);
                yield "SET CONSTRAINTS";
            }
            case TransactionStatement.SetSnapshot snapshot ->
                    throw unsupported("SET TRANSACTION SNAPSHOT", snapshot.position());
            case TransactionStatement.TwoPhase twoPhase ->
                    throw unsupported("PREPARE TRANSACTION", twoPhase.position());
        };
    }

    private void setTransaction(TransactionStatement.SetTransaction set) {
        if (set.session()) {
            applyModes(
                    set.modes(),
                    "default_transaction_isolation",
                    "default_transaction_read_only",
                    false);
            return;
        }
        if (!transactions.isExplicit()) {
            warn("25P01", "SET TRANSACTION can only be used in transaction blocks");
            return;
        }
        if (transactions.hasSnapshot() && set.modes().isolation() != null) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        applyModes(set.modes(), "transaction_isolation", "transaction_read_only", true);
    }

    private void applyModes(
            TransactionStatement.Modes modes,
            String isolationName,
            String readOnlyName,
            boolean local) {
        TransactionStatement.Isolation isolation = modes.isolation();
        if (isolation != null) {
            settings.set(isolationName, isolation.sql(), local);
        }
        Boolean readOnly = modes.readOnly();
        if (readOnly != null) {
            settings.set(readOnlyName, readOnly ? "on" : "off", local);
        }
    }

    /// Ends the transaction; AND CHAIN begins another one of the same kind.
    ///
    /// @param ending whether it committed
    private String end(String command, boolean chain, BooleanSupplier ending) {
        if (chain) {
            requireBlock(command + " AND CHAIN");
        } else if (!transactions.isExplicit()) {
            warn("25P01", "there is no transaction in progress");
        }
        String isolation = settings.require("transaction_isolation", "");
        String readOnly = settings.require("transaction_read_only", "");
        boolean committed = ending.getAsBoolean();
        if (chain) {
            transactions.begin();
            session.calls().beginStatement(transactions.schema());
            settings.set("transaction_isolation", isolation, true);
            settings.set("transaction_read_only", readOnly, true);
        }
        return committed ? "COMMIT" : "ROLLBACK";
    }

    private void requireBlock(String what) {
        if (!transactions.isExplicit()) {
            throw new QuorateException(
                    ErrorCode.NO_ACTIVE_SQL_TRANSACTION,
                    what + " can only be used in transaction blocks");
        }
    }

    private String set(SessionStatement.Set set) {
        if (set.name().equals("session_authorization") || set.name().equals("role")) {
            return setRole(set);
        }

        if (set.local() && !transactions.isExplicit()) {
            warn("25P01", "SET LOCAL can only be used in transaction blocks");
            return "SET";
        }
        if (set.values().isEmpty()) {
            settings.reset(set.name(), set.local());
            return "SET";
        }
        List<String> parts = new ArrayList<>();
        for (SessionStatement.SettingValue value : set.values()) {
            parts.add(
                    switch (value) {
                        case SessionStatement.SettingValue.Text text -> text.text();
                        case SessionStatement.SettingValue.Number number -> number.text();
                        case SessionStatement.SettingValue.Interval interval -> hoursOf(interval);
                    });
        }
        String name = set.name();
        if (name.equals("transaction_isolation") && transactions.hasSnapshot()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        settings.set(name, String.join(", ", parts), set.local());
        if (settings.isWithoutEffect(name)) {
            notice("NOTICE", "01000", "\"" + name + "\" has no effect");
        }
        return "SET";
    }

    /// The hours east of Greenwich that an interval tells.
    private String hoursOf(SessionStatement.SettingValue.Interval written) {
        SqlType type = TypeBinder.resolve(written.type());
        Interval interval = (Interval) TypeText.decode(type, written.text(), session.format());
        if (interval.months() != 0 || interval.days() != 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "cannot specify "
                            + (interval.months() != 0 ? "months" : "days")
                            + " in time zone interval");
        }
        return BigDecimal.valueOf(interval.micros())
                .divide(BigDecimal.valueOf(DateTimes.MICROS_PER_HOUR), MathContext.DECIMAL64)
                .toPlainString();
    }

    /// Only the superuser can act in a session; asking for him, or for nobody else, is fine.
    private String setRole(SessionStatement.Set set) {
        for (SessionStatement.SettingValue value : set.values()) {
            if (value instanceof SessionStatement.SettingValue.Text text
                    && !text.text().equals("none")
                    && !text.text().equals(session.user())) {
                if (transactions.schema().role(text.text()) != null) {
                    throw unsupported("acting as another role", set.position());
                }
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "role \"" + text.text() + "\" does not exist");
            }
        }
        return "SET";
    }

    private String reset(String name) {
        if (name.equals("all")) {
            settings.resetAll();
        } else if (!name.equals("role") && !name.equals("session_authorization")) {
            settings.reset(name, false);
        }
        return "RESET";
    }

    private static List<OutputColumn> showColumns(String name) {
        if (name.equals("all")) {
            return List.of(
                    OutputColumn.computed("name", SqlType.TEXT),
                    OutputColumn.computed("setting", SqlType.TEXT),
                    OutputColumn.computed("description", SqlType.TEXT));
        }
        return List.of(OutputColumn.computed(properName(name), SqlType.TEXT));
    }

    private static String properName(String name) {
        SettingDefinition definition = SettingDefinition.all("").get(name.toLowerCase(Locale.ROOT));
        return definition == null ? name : definition.name();
    }

    private UtilityResult show(String name) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (name.equals("all")) {
            for (SettingDefinition each : settings.all()) {
                rows.add(
                        new Object[] {
                            each.name(), settings.require(each.name(), ""), each.description()
                        });
            }
        } else {
            rows.add(new Object[] {settings.require(transactions.settingInEffect(name), "")});
        }
        return new UtilityResult.Rows(rows, "SHOW");
    }

    private String discard(SessionStatement.Discard discard) {
        switch (discard.kind()) {
            case ALL -> {
                if (transactions.isExplicit()) {
                    throw new QuorateException(
                            ErrorCode.ACTIVE_SQL_TRANSACTION,
                            "DISCARD ALL cannot run inside a transaction block");
                }
                settings.resetAll();
                session.named().clear();
                cursors.close(new UtilityStatement.CloseCursor(null, discard.position()));
                transactions.temporary().discard();
            }
            case TEMP -> transactions.temporary().discard();
            case PLANS, SEQUENCES -> {
                // Nothing of the kind outlives a statement.
            }
        }
        return "DISCARD " + discard.kind();
    }

    /// VACUUM by itself means nothing here: the tables are looked up, then it is said.
    private String vacuum(UtilityStatement.Vacuum vacuum) {
        boolean analyzes =
                !vacuum.vacuum()
                        || vacuum.options().stream()
                                .anyMatch(option -> option.name().equals("analyze"));
        Schema schema = transactions.schema();
        for (UtilityStatement.VacuumTarget target : vacuum.targets()) {
            schemaStatements.requireRelation(target.table(), schema);
        }
        if (vacuum.vacuum()) {
            notice("NOTICE", "00000", "old row versions are deleted without VACUUM");
        }
        if (analyzes) {
            schemaStatements.analyze(vacuum.targets());
        }
        return vacuum.vacuum() ? "VACUUM" : "ANALYZE";
    }

    private void warn(String sqlState, String message) {
        notice("WARNING", sqlState, message);
    }

    private void notice(String severity, String sqlState, String message) {
        session.notice(new Notice(severity, sqlState, message, null, null));
    }

    static QuorateException unsupported(String what, int position) {
        return new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, what + " is not supported yet")
                .withPosition(position);
    }
}
