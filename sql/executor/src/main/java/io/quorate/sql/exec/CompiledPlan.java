package io.quorate.sql.exec;

import io.quorate.common.cache.CacheMap;
import io.quorate.region.api.RowLock;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.dml.LockRowsOperator;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.route.CountBasis;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.GivenRows;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RowOrigin;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A plan with its expressions compiled. Immutable: the plan cache keeps it, and any number of sessions may
/// run it at once.
public final class CompiledPlan {
    private final PhysicalPlan physical;
    private final Evaluators evaluators;
    private final PlanNode.@Nullable IndexScan pointScan;
    private final @Nullable RowLock pointLock;
    private final RequiredPrivileges privileges;
    private final SchemaReads reads;
    private final Contention contention = new Contention();
    private final Forwardability forwardability;
    private final PlanTriggers triggers;
    private final PlanLocks locks;
    private final boolean mayRunVolatileRoutine;
    private final CountBasis countBasis;
    private final List<TableDescriptor> tablesWithVersions;
    private final CacheMap<Object, CompiledPlan> variants =
            new CacheMap<>(variant -> variant.variants().clear());

    /// Constants that compilation folds count as the plan's memory, so compile right after planning.
    public CompiledPlan(PhysicalPlan physical) {
        this(physical, RequiredPrivileges.NONE);
    }

    /// @param privileges for the session to check before each run
    public CompiledPlan(PhysicalPlan physical, RequiredPrivileges privileges) {
        this(physical, privileges, SchemaReads.UNKNOWN);
    }

    /// @param reads what binding the statement looked up
    public CompiledPlan(PhysicalPlan physical, RequiredPrivileges privileges, SchemaReads reads) {
        this(physical, privileges, reads, PlanCompiler.compile(List.of(physical.root())));
    }

    /// Compiles one stage of a distributed query. Its rows may leave long values unread.
    public static CompiledPlan ofStage(PhysicalPlan physical) {
        return new CompiledPlan(
                physical,
                RequiredPrivileges.NONE,
                SchemaReads.UNKNOWN,
                PlanCompiler.compileStage(physical.root()));
    }

    private CompiledPlan(
            PhysicalPlan physical,
            RequiredPrivileges privileges,
            SchemaReads reads,
            Evaluators evaluators) {
        this.reads = reads;
        this.privileges = privileges;
        this.physical = physical;

        this.tablesWithVersions = physical.tablesWithVersions();
        this.triggers = PlanTriggers.of(physical);
        this.forwardability = new Forwardability(physical, triggers);
        this.locks = PlanLocks.of(physical, privileges);
        PointQuery.PointLock lock = PointQuery.lockOf(physical);
        this.pointScan = lock == null ? PointQuery.scanOf(physical) : lock.scan();
        this.pointLock = lock == null ? null : lock.mode();
        this.evaluators = evaluators;
        this.mayRunVolatileRoutine =
                triggers.exist()
                        || evaluators.callsVolatileRoutine()
                        || reads.foundRoutine(routine ->
                                routine.attributes().volatility() != Volatility.IMMUTABLE);
        this.countBasis = CountBasis.of(physical, evaluators, mayRunVolatileRoutine);
    }

    public PhysicalPlan physical() {
        return physical;
    }

    /// The plans for some classes of values, or for fewer partitions.
    public CacheMap<Object, CompiledPlan> variants() {
        return variants;
    }

    /// Another plan of the same bound statement.
    public CompiledPlan variant(PhysicalPlan other) {
        CompiledPlan variant = new CompiledPlan(other, privileges, reads);
        variant.forwardability.setLiterals(forwardability.literals());
        return variant;
    }

    public RequiredPrivileges privileges() {
        return privileges;
    }

    /// What the plan depends on in its schema, under the search path that it was made for.
    public SchemaReads reads() {
        return reads;
    }

    /// Whether its [#reads] hold, and it has the role's row-level security policies.
    public boolean holdsFor(Schema schema, Principal role) {
        return reads.holdIn(schema) && privileges.policies().holdFor(role, schema, false);
    }

    /// Whether it locks nothing, and its runs may have an [only key][Execution#onlyKey].
    public boolean isPointQuery() {
        return pointScan != null && pointLock == null;
    }

    /// The mode of a query that does nothing but lock and return the row of its [only key][Execution#onlyKey]; otherwise null.
    public @Nullable RowLock pointLock() {
        return pointLock;
    }

    /// Whether the statement needs only the lock of one key, in a READ COMMITTED transaction.
    public boolean locksOneKey() {
        return forwardability.isSingleRequest() || pointLock != null;
    }

    /// Whether a function that it calls may write.
    public boolean callsVolatileRoutine() {
        return evaluators.callsVolatileRoutine();
    }

    /// Whether it calls a volatile routine, or a volatile built-in function such as `setval`.
    public boolean callsVolatileFunction() {
        return evaluators.callsVolatileFunction() || evaluators.callsVolatileRoutine();
    }

    /// Whether a volatile routine can run, also as a trigger or through a stable function. It reads later snapshots than the
    /// statement, so the statement cannot leave its row locks to its commit.
    public boolean mayRunVolatileRoutine() {
        return mayRunVolatileRoutine;
    }

    public CountBasis countBasis() {
        return countBasis;
    }

    /// Whether computing rows before they are needed changes neither them nor anything else.
    public boolean canReadAhead() {
        return !physical.writes() && !mayRunVolatileRoutine && !evaluators.dependsOnTiming();
    }

    /// See [PhysicalPlan#tablesWithVersions].
    public List<TableDescriptor> tablesWithVersions() {
        return tablesWithVersions;
    }

    public PlanLocks locks() {
        return locks;
    }

    public PlanTriggers triggers() {
        return triggers;
    }

    public Forwardability forwardability() {
        return forwardability;
    }

    /// Like [#forwardability] it changes, and affects no result.
    public Contention contention() {
        return contention;
    }

    /// Whether its rows can be computed as they are fetched, with no restart.
    public boolean canStream() {
        return !physical.writes()
                || (physical.kind() == PhysicalPlan.Kind.SELECT
                        && !physical.changesInWith()
                        && LockRowsOperator.canLockAsFetched(physical.root()));
    }

    /// Begins a run. Nothing is read or written before the first row is asked for.
    public Execution start(ExecutionContext context) {
        return start(context, Operators.OF_STATEMENTS);
    }

    /// Begins a run of one stage of a distributed query.
    ///
    /// @param inputs supplies the rows of its [PlanNode.Given] leaves
    public Execution startStage(ExecutionContext context, Function<RowOrigin, GivenRows> inputs) {
        return start(context, new Operators(inputs));
    }

    private Execution start(ExecutionContext context, Operators operators) {
        Run run =
                physical.changesInWith()
                        ? Run.ofSeveralChanges(context, evaluators, operators)
                        : new Run(
                                context,
                                evaluators,
                                operators,
                                new ConstraintChecks(context.deferred()));

        return new RootExecution(physical.root(), pointScan, run);
    }

    Evaluators evaluators() {
        return evaluators;
    }
}
