package io.quorate.sql.session.prepared;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session.ScriptStatement;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.session.plancache.CachedPlan;
import io.quorate.sql.session.plancache.PlanCache;
import io.quorate.sql.session.plancache.PlanSpace;
import io.quorate.sql.session.plancache.StatementText;
import io.quorate.sql.session.plancache.TextValues;
import io.quorate.sql.session.state.SessionScope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plans that a session finds by the texts it is sent. It finds none while it sees another catalog than the node's newest, or
/// overrules the choice of stages.
public final class CachedPlans {
    /// The parameter types of a statement that declares none.
    public static final int[] UNDECLARED = {};

    private static final int REPEATED_MAX = 16;

    /// These plans may outlive their cache entries, so only small ones are kept.
    private static final int REPEATED_BYTES_MAX = 8 << 10;

    private final SessionScope session;
    private final SchemaManager schemas;
    private final PlanCache plans;
    private final StatementText text = new StatementText();
    private @Nullable PlanSpace lastSpace;

    /// Replaces the shared spaces while the session has temporary objects.
    private @Nullable PlanSpace privateSpace;

    /// Scripts whose plans are for one text alone, each in the place of its text's hash. A client that repeats
    /// itself gets the same statement, and nothing is made for it.
    private final @Nullable Repeated[] repeated = new Repeated[REPEATED_MAX];

    private record Repeated(PlanSpace space, String sql, List<ScriptStatement> script) {}

    public CachedPlans(SessionScope session, SchemaManager schemas, PlanCache plans) {
        this.session = session;
        this.schemas = schemas;
        this.plans = plans;
    }

    /// Where the plans are that fit this session now.
    private @Nullable PlanSpace space() {
        Schema schema = session.schema();
        boolean isPrivate = schema.temporaryNamespace() != null;
        if ((isPrivate
                        ? schema.catalog() != schemas.catalog()
                        : schema != schemas.catalog().schema(schema.databaseOid()))
                || session.stages() != StageChoice.AUTO) {
            return null;
        }
        List<String> searchPath = session.searchPath();
        PlanSettings settings = session.planSettings();
        PlanSpace space = lastSpace;
        if (space == null || !space.isFor(schema, searchPath, settings)) {
            space =
                    isPrivate
                            ? privateSpace(schema, searchPath, settings)
                            : plans.space(schema, searchPath, settings);
            lastSpace = space;
        }
        return space;
    }

    private PlanSpace privateSpace(Schema schema, List<String> searchPath, PlanSettings settings) {
        PlanSpace space = privateSpace == null ? null : privateSpace.in(schema);
        if (space == null || !space.isFor(schema, searchPath, settings)) {
            release();
            space = plans.privateSpace(schema, searchPath, settings);
        }
        privateSpace = space;
        return space;
    }

    /// Evicts the plans that no other session can use.
    public void release() {
        if (privateSpace != null) {
            privateSpace.retire();
            privateSpace = null;
        }
    }

    /// The only statement of a text; null if its plan is not known.
    ///
    /// @param beforeWait runs before it waits for the schema lease
    public @Nullable List<ScriptStatement> findScript(String sql, Runnable beforeWait) {
        List<ScriptStatement> script = lookUpScript(sql);
        return script != null && renewLease(beforeWait) ? lookUpScript(sql) : script;
    }

    /// Renews a lapsed schema lease, as planning would, and returns whether it had lapsed. The schema may then be another.
    /// Called only after a hit: a statement without a plan, such as ROLLBACK, must work without other nodes.
    private boolean renewLease(Runnable beforeWait) {
        if (schemas.leases().isLeased(schemas.catalog())) {
            return false;
        }
        session.transactions().block().requireUsable();
        beforeWait.run();
        session.refreshSchema();
        return true;
    }

    private @Nullable List<ScriptStatement> lookUpScript(String sql) {
        PlanSpace space = space();
        if (space == null) {
            return null;
        }
        // A long text is not worth a pass for its hash.
        int place = sql.length() > REPEATED_BYTES_MAX ? 0 : sql.hashCode() & (REPEATED_MAX - 1);
        Repeated same = repeated[place];
        if (same != null && same.space() == space && same.sql().equals(sql)) {
            space.markUsed();
            return same.script();
        }
        StatementHandle handle = find(space, sql, UNDECLARED);
        if (handle == null) {
            return null;
        }
        List<ScriptStatement> script = List.of(handle);
        CachedPlan plan = handle.known();
        if (plan != null
                && !plan.isOfShape()
                && plan.bytes() <= REPEATED_BYTES_MAX
                && !plan.plan().privileges().policies().dependOnRole()) {
            repeated[place] = new Repeated(space, sql, script);
        }
        return script;
    }

    /// @param declared the type OIDs of the parameters, 0 where the statement decides
    public @Nullable StatementHandle find(String sql, int[] declared) {

        StatementHandle handle = lookUp(sql, declared);
        return handle != null && renewLease(() -> {}) ? lookUp(sql, declared) : handle;
    }

    private @Nullable StatementHandle lookUp(String sql, int[] declared) {
        PlanSpace space = space();
        return space == null ? null : find(space, sql, declared);
    }

    private @Nullable StatementHandle find(PlanSpace space, String sql, int[] declared) {
        try {
            return handle(sql, declared, space.find(sql, declared, text, session.principal()));
        } finally {
            text.release();
        }
    }

    /// Null if no plan is cached, or a literal is invalid for its type. Planning then reports the error.
    private @Nullable StatementHandle handle(
            String sql, int[] declared, @Nullable CachedPlan known) {
        // Literals that are parameters of the plan would be subject to plan_cache_mode.
        if (known == null
                || (known.isOfShape()
                        && !known.plan().physical().parameterTypes().isEmpty()
                        && !session.settings().forStatements().planCacheMode().equals("auto"))) {
            return null;
        }
        TextValues values;
        try {
            values = known.values(text, session::format);
        } catch (QuorateException refused) {
            return null;
        }
        return StatementHandle.ofKnown(session, sql, declared, known, values);
    }

    /// The statement with the plan that [PlanSpace#learnShape] makes; null if it makes none.
    @Nullable StatementHandle learnShape(
            String sql,
            int[] declared,
            OpenLiterals literals,
            SchemaReads reads,
            PlanSpace.ShapePlanner planner) {
        PlanSpace space = space();
        try {
            return space == null || !text.take(sql, declared)
                    ? null
                    : handle(sql, declared, space.learnShape(text, literals, reads, planner));
        } finally {
            text.release();
        }
    }

    /// Whether a prepared statement is planned in this schema as its text would be with the OIDs of its parameters.
    boolean serves(StatementHandle handle, Schema schema) {
        return handle.isCacheable()
                && schema == session.schema()
                && handle.parameters().stream()
                        .allMatch(type -> type.equals(schema.typeByOid(type.oid())))
                && !handle.hasDomains(schema);
    }

    /// The plan for exactly the text of a statement that this cache [serves][#serves].
    @Nullable CachedPlan findText(StatementHandle handle) {
        PlanSpace space = space();
        return space == null
                ? null
                : space.findText(handle.text(), handle.parameterTypes(), session.principal());
    }

    /// See [PlanSpace#learnText].
    void learnText(String sql, int[] declared, CompiledPlan plan, OpenLiterals literals) {
        PlanSpace space = space();
        if (space != null) {
            space.learnText(sql, declared, plan, literals);
        }
    }
}
