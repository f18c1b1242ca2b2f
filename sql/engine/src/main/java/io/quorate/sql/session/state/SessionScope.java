package io.quorate.sql.session.state;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.session.locking.NestedTableLog;
import io.quorate.sql.session.setting.DerivedSettings;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.statistics.ClusterUsage;
import io.quorate.sql.statistics.SessionUsage;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.textsearch.catalog.TextSearchObject;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.tid.RowPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What names and values mean in a session now: its schema, search path, format and role. It also takes notices.
public final class SessionScope {
    private final SessionLogin login;
    private final Settings settings;
    private final SessionTransaction transactions;
    private final SessionUsage usage;
    private final SessionRoles roles;
    private final DerivedSettings derived;
    private final NestedTableLog nestedTables = new NestedTableLog();
    private String currentQuery = "";
    private boolean isInReferentialAction;
    private @Nullable RunningScript script;
    private boolean readsStatementTime;
    private long sequenceReads;

    /// @param names gives those behind the `reg…` types, for a schema and a search path
    public SessionScope(
            SessionLogin login,
            Settings settings,
            SessionTransaction transactions,
            ClusterUsage clusterUsage,
            RowPositions positions,
            BiFunction<Schema, List<String>, ObjectNames> names) {
        this.login = login;
        this.settings = settings;
        this.transactions = transactions;
        usage =
                new SessionUsage(
                        clusterUsage, transactions.temporary(), message -> warn("01000", message));
        roles =
                new SessionRoles(
                        settings, transactions.visibleSchema()::newestSchema, login.role());
        derived = new DerivedSettings(settings, names, roles, positions);
        settings.qualifyConfigurationsWith(name -> qualifiedConfiguration(name, names));
    }

    public SessionLogin login() {
        return login;
    }

    public Settings settings() {
        return settings;
    }

    public SessionTransaction transactions() {
        return transactions;
    }

    /// The whole text of the client's statement; empty between statements.
    public String currentQuery() {
        return currentQuery;
    }

    void setCurrentQuery(String text) {
        currentQuery = text;
    }

    public SessionRoles roles() {
        return roles;
    }

    /// Runs the action of a foreign key. In it, and in the triggers that it fires, no policy limits the owner of a table.
    public <T> T asReferentialAction(Supplier<T> action) {
        boolean outer = isInReferentialAction;
        isInReferentialAction = true;
        try {
            return action.get();
        } finally {
            isInReferentialAction = outer;
        }
    }

    public boolean isInReferentialAction() {
        return isInReferentialAction;
    }

    /// The extension's script that is running; null if none is.
    public @Nullable RunningScript script() {
        return script;
    }

    /// Runs the statements of an extension's script, with its role.
    public <T> T runScript(RunningScript running, Supplier<T> statements) {
        script = running;
        try {
            return roles.inScript(running.role(), statements);
        } finally {
            script = null;
        }
    }

    public NestedTableLog nestedTables() {
        return nestedTables;
    }

    public Principal principal() {
        return roles.principal();
    }

    public Schema schema() {
        return transactions.visibleSchema().schema();
    }

    /// The schemas of `search_path` that exist.
    public List<String> searchPath() {
        return derived.searchPath(schema());
    }

    /// How values are read and shown.
    public SessionFormat format() {
        return derived.format(schema(), transactions.clock().transactionMicros());
    }

    /// See [CallContext#sessionState].
    public Object state() {
        return new State(
                settings.valuesId(),
                roles.substitute(),
                schema(),
                readsStatementTime ? transactions.clock().statementMicros() : 0,
                sequenceReads);
    }

    private record State(
            long settingsId,
            @Nullable Long substitute,
            Schema schema,
            long statementMicros,
            long sequenceReads) {}

    /// Notes that a system view has shown the positions of sequences. They change at any time, so
    /// no result that was computed from them is reused.
    public void noteSequenceRead() {
        sequenceReads++;
    }

    /// Returns the time of the client's statement, which from now on is part of the [#state]. Until
    /// then the fetches of a cursor can share their results.
    public long readStatementMicros() {
        readsStatementTime = true;
        return transactions.clock().statementMicros();
    }

    /// What expressions may read of the session before their statement begins.
    public CallContext callsBeforeStatement() {
        return PureContext.at(format(), settings()::get);
    }

    /// Whether queries may run on several nodes.
    public StageChoice stages() {
        return derived.stages();
    }

    /// The optimizations that its settings switch off.
    public PlanSettings planSettings() {
        return derived.planSettings();
    }

    public SessionUsage usage() {
        return usage;
    }

    /// Catches up with schema changes that this node may have missed.
    public void refreshSchema() {
        transactions.starter().refreshSchema();
        login.confirm();
    }

    /// Throws unless the session's role may run a statement that has no plan.
    public void authorize(Statement statement, Schema schema, List<String> searchPath) {
        new StatementPrivileges(schema, searchPath, principal()).check(statement);
    }

    /// Throws UNDEFINED_TABLE.
    public Relation requireRelation(QualifiedName name, Schema schema) {
        Relation found = schema.find(namespaceOf(name), name.last(), searchPath());
        if (found == null) {
            throw undefined(name);
        }
        return found;
    }

    /// The table that has an index of this name. Throws UNDEFINED_TABLE.
    public TableDescriptor requireTableOfIndex(QualifiedName name, Schema schema) {
        TableDescriptor table =
                schema.findTableOfIndex(namespaceOf(name), name.last(), searchPath());
        if (table == null) {
            throw undefined(name);
        }
        return table;
    }

    /// @param oids the types of parameters, with 0 where the statement decides
    public DeclaredParameters typesOf(int[] oids) {
        if (oids.length == 0) {
            return DeclaredParameters.NONE;
        }
        List<Long> domains = new ArrayList<>();
        List<@Nullable SqlType> types = new ArrayList<>();
        for (int oid : oids) {
            SqlType type = oid == 0 ? null : schema().typeByOid(oid);
            if (oid != 0 && type == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
            }
            domains.add(DeclaredDomains.oidOf(oid, schema()));
            types.add(type == null || type.oid() == SqlType.UNKNOWN.oid() ? null : type);
        }
        return new DeclaredParameters(types, domains);
    }

    public void notice(Notice notice) {
        settings.send(notice);
    }

    public void warn(String sqlState, String message) {
        notice(new Notice("WARNING", sqlState, message, null, null));
    }

    /// Warns of a command whose effect ends with its own transaction.
    public void warnOutsideBlock(String command) {
        if (!transactions.block().isInBlock()) {
            warn("25P01", command + " can only be used in transaction blocks");
        }
    }

    private String qualifiedConfiguration(
            String name, BiFunction<Schema, List<String>, ObjectNames> names) {
        Schema schema = transactions.visibleSchema().newestSchema();
        Long oid = names.apply(schema, derived.searchPath(schema)).oidOf(SqlType.REGCONFIG, name);
        TextSearchObject found =
                oid == null
                        ? null
                        : new TextSearchCatalog(schema).byOid(TextSearchKind.CONFIGURATION, oid);
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"%s\": \"%s\""
                            .formatted(Configuration.DEFAULT_SETTING, name));
        }
        return Identifiers.quote(List.of(found.schema(), found.name()));
    }

    private static @Nullable String namespaceOf(QualifiedName name) {
        return name.qualifier().isEmpty() ? null : name.qualifier().getLast();
    }

    private static QuorateException undefined(QualifiedName name) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist")
                .withPosition(name.position());
    }
}
