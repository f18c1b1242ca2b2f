package io.quorate.sql.session;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.region.RegionListing;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.locking.LockTables;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.setting.Settings;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The statements around the ones that read and change rows: each has a method here or in the class
/// named for its family, and a command tag.
final class Utilities {
    private final SqlSession session;

    private final SettingStatements settings;
    private final TransactionState transactions;
    private final RegionClient regions;
    private final SchemaStatements schemaStatements;
    private final IntegrityStatements integrity;
    private final ConcurrentStatements concurrent;
    private final NodeStatements nodes;
    private final CopyStatements copies;
    private final Explanations explanations;
    private final CursorStatements cursors;
    private final PrepareStatements prepared;
    private final Snapshots snapshots;

    Utilities(
            SqlSession session,
            Services services,
            Settings settings,
            TransactionState transactions,
            Cursors openCursors) {
        this.session = session;

        this.settings = new SettingStatements(session, settings, transactions);
        this.transactions = transactions;
        regions = services.regions();
        schemaStatements = new SchemaStatements(session, services, transactions);
        integrity = new IntegrityStatements(session, services, transactions, schemaStatements);
        concurrent =
                new ConcurrentStatements(
                        session, services, transactions, schemaStatements, integrity);
        nodes = new NodeStatements(services.meta(), transactions);
        copies = new CopyStatements(session, services, transactions);
        prepared = new PrepareStatements(session, schemaStatements);
        snapshots = new Snapshots(session, services, transactions);
        explanations = new Explanations(session, services, prepared);
        cursors = new CursorStatements(session, transactions, openCursors);
    }

    Snapshots snapshots() {
        return snapshots;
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

    /// False for statements that also work on a node that is cut off from its cluster.
    static boolean needsSchema(Statement statement) {
        return !(statement instanceof TransactionStatement || statement instanceof SessionStatement)
                || statement instanceof SessionStatement.Lock
                || (statement instanceof SessionStatement.ShowRegions show && show.table() != null);
    }

    private UtilityResult changeSchema(Supplier<String> statement) {
        return done(
                schemaStatements.changeSchema(() -> schemaStatements.keepingRowTypes(statement)));
    }

    /// Continues the index jobs that a dead node left on a table.
    void resumeIndexJobs(long table) {
        concurrent.resume(table);
    }

    /// The columns a statement returns; null for none.
    @Nullable List<OutputColumn> columnsOf(Statement statement) {
        return switch (statement) {
            case SessionStatement.ShowRegions _ -> RegionListing.COLUMNS;
            case SessionStatement.Show show -> settings.showColumns(show.name());
            case SessionStatement.ShowNodes _ -> NodeStatements.COLUMNS;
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

    /// The statement inside DECLARE or EXPLAIN, which may have parameters; otherwise null.
    static @Nullable Statement innerStatement(Statement statement) {
        return switch (statement) {
            case UtilityStatement.DeclareCursor declare -> declare.query();
            case UtilityStatement.Explain explain -> explain.statement();
            default -> null;
        };
    }

    UtilityResult run(StatementHandle handle, @Nullable Object[] values) {
        Statement statement = handle.statement();
        if (!endsFailure(statement)) {
            // Many of these do too little to look for a cancel themselves.
            Cancellation.check();
            transactions.requireUsable();
        }
        if (transactions.isReadOnly()
                && (statement instanceof TableStatement
                        || statement instanceof ObjectStatement
                        || statement instanceof RoleStatement)) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot change the schema in a read-only transaction");
        }
        if (needsSchema(statement)) {
            session.refreshSchema();
        }
        session.authorize(statement, transactions.schema(), session.searchPath());
        String tag = concurrent.runIfConcurrent(statement);
        if (tag != null) {
            return done(tag);
        }
        return switch (statement) {
            case TransactionStatement transaction -> done(transaction(transaction));
            case SessionStatement.Set set -> done(settings.set(set));
            case SessionStatement.ShowRegions show -> showRegions(show.table());
            case SessionStatement.Show show -> settings.show(show.name());
            case SessionStatement.Reset reset -> done(settings.reset(reset.name()));
            case SessionStatement.Discard discard -> done(discard(discard));
            case SessionStatement.Listen listen -> {
                transactions.channels().listen(listen.channel().text());
                yield done("LISTEN");
            }
            case SessionStatement.Unlisten unlisten -> {
                transactions
                        .channels()
                        .unlisten(unlisten.channel() == null ? null : unlisten.channel().text());
                yield done("UNLISTEN");
            }
            case SessionStatement.Notify notify -> {
                transactions.channels().send(notify.channel().text(), notify.payload());
                yield done("NOTIFY");
            }
            case SessionStatement.Lock lock -> done(lock(lock));
            case TableStatement table -> changeSchema(() -> schemaStatements.run(table));
            case ObjectStatement object -> changeSchema(() -> schemaStatements.run(object));
            case RoleStatement role -> changeSchema(() -> schemaStatements.run(role));
            case UtilityStatement.AsOf asOf -> snapshots.run(asOf, handle, values);
            case UtilityStatement.Copy copy -> copies.run(copy);
            case UtilityStatement.Explain explain ->
                    explanations.run(explain, handle.parameters(), values);
            case UtilityStatement.Prepare prepare -> done(prepared.prepare(prepare, handle.text()));
            case UtilityStatement.Execute execute -> prepared.execute(execute);
            case UtilityStatement.Deallocate deallocate -> done(prepared.deallocate(deallocate));
            case UtilityStatement.Vacuum vacuum -> done(vacuum(vacuum));
            case SessionStatement.ShowNodes _ -> nodes.show();
            case UtilityStatement.AlterNode alter -> done(nodes.alter(alter));
            case UtilityStatement.Checkpoint _ -> done("CHECKPOINT");
            case UtilityStatement.DeclareCursor declare ->
                    done(cursors.declare(declare, handle.text(), handle.parameters(), values));
            case UtilityStatement.Fetch fetch -> cursors.fetch(fetch);
            case UtilityStatement.CloseCursor close -> done(cursors.close(close));
            case UtilityStatement.Rebuild rebuild -> changeSchema(() -> integrity.rebuild(rebuild));
            case UtilityStatement.CheckTables check -> done(integrity.check(check));
            case UtilityStatement.UpgradeCatalog _ ->
                    changeSchema(schemaStatements::upgradeCatalog);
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
                // First, so that a refused mode does not open a block.
                settings.setModes(begin.modes(), false);
                snapshots.apply(begin.modes());
                if (!transactions.begin()) {
                    warn("25001", "there is already a transaction in progress");
                }
                session.calls().beginStatement(transactions.schema());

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
                settings.setTransaction(set);
                snapshots.apply(set.modes());
                yield "SET";
            }
            case TransactionStatement.SetConstraints set -> {
                session.warnOutsideBlock("SET CONSTRAINTS");
                new ConstraintModes(session, transactions).set(set);
                yield "SET CONSTRAINTS";
            }
            case TransactionStatement.SetSnapshot snapshot -> {
                snapshots.adopt(snapshot.snapshot());
                yield "SET";
            }
            case TransactionStatement.TwoPhase twoPhase ->
                    throw unsupported("PREPARE TRANSACTION", twoPhase.position());
        };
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
        Map<String, String> modes = chain ? settings.modes() : Map.of();
        boolean committed = ending.getAsBoolean();
        if (chain) {
            transactions.begin();
            session.calls().beginStatement(transactions.schema());
            modes.forEach((name, value) -> settings.change(name, value, true));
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

    private String lock(SessionStatement.Lock lock) {
        if (!session.isInBlock()) {
            requireBlock("LOCK TABLE");
        }
        LockTables tables =
                new LockTables(
                        transactions.locks(), transactions::schema, session::searchPath, lock);
        transactions.resolve(tables::find);
        tables.run();
        return "LOCK TABLE";
    }

    private String discard(SessionStatement.Discard discard) {
        switch (discard.kind()) {
            case ALL -> {
                if (transactions.isExplicit()) {
                    throw new QuorateException(
                            ErrorCode.ACTIVE_SQL_TRANSACTION,
                            "DISCARD ALL cannot run inside a transaction block");
                }
                settings.reset("session_authorization");
                settings.reset("all");
                session.calls().discardSequences();
                session.named().clear();
                transactions.locks().unlockAdvisory();
                transactions.channels().unlisten(null);
                cursors.close(new UtilityStatement.CloseCursor(null, discard.position()));
                transactions.temporary().discard();
            }
            case TEMP -> transactions.temporary().discard();
            case SEQUENCES -> session.calls().discardSequences();
            case PLANS -> {
                // Cached plans belong to the node and are invalidated by schema changes.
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

    private UtilityResult showRegions(@Nullable QualifiedName name) {
        Schema schema = transactions.schema();
        Relation table = name == null ? null : schemaStatements.requireRelation(name, schema);
        return new UtilityResult.Rows(
                RegionListing.rows(regions, schema, table, session.format()), "SHOW");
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
