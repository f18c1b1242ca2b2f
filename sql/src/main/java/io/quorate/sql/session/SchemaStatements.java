package io.quorate.sql.session;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.algebra.BoundConversion;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SequencePosition;
import io.quorate.sql.catalog.StoredQuery;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.DdlExecutor;
import io.quorate.sql.ddl.DefinitionUpgrade;
import io.quorate.sql.ddl.Namespaces;
import io.quorate.sql.ddl.database.CrossDatabaseNames;
import io.quorate.sql.ddl.database.Databases;
import io.quorate.sql.ddl.database.Extensions;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.role.Roles;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.SequenceChanges;
import io.quorate.sql.ddl.type.RowTypeUsers;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.ComputedColumns;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectKind;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The statements that change the schema, as this session runs them. Outside a transaction block each
/// commits at once.
final class SchemaStatements implements JobSession {
    private final SqlSession session;
    private final Services services;
    private final TransactionState transactions;
    private @Nullable String schemaBeingMade;

    /// Gives owners to what the running statement has created so far.
    private Runnable adopter = () -> {};

    SchemaStatements(SqlSession session, Services services, TransactionState transactions) {
        this.session = session;
        this.services = services;
        this.transactions = transactions;
    }

    /// Returns the command tag.
    String run(TableStatement statement) {
        return authorized(statement, () -> carryOut(statement));
    }

    String run(ObjectStatement statement) {
        return authorized(statement, () -> carryOut(statement));
    }

    /// Checks the statement against the schema that it changes, again if it restarts, and gives what it creates to
    /// the session's role.
    private String authorized(Statement statement, Supplier<String> work) {
        Schema before = changes().known();
        CrossDatabaseNames.refuseIn(statement, before);
        session.authorize(statement, before, searchPath());
        // The statement's expressions could change the role.
        long creator = principal().oid();
        adopter = () -> Ownership.adopt(creator, before, services.schemas().catalog(), this);
        Runnable adopt = adopter;
        String tag = work.get();
        adopt.run();
        return tag;
    }

    private String carryOut(TableStatement statement) {
        begin();
        DdlExecutor ddl = services.ddl();
        return switch (statement) {
            case TableStatement.CreateTable create -> {
                createTable(create);
                yield "CREATE TABLE";
            }
            case TableStatement.CreateIndex create -> {
                ddl.createIndex(create, false, this);
                yield "CREATE INDEX";
            }
            case TableStatement.AlterTable alter -> {
                ddl.alterTable(alter, this);
                yield "ALTER " + alter.kind().sql();
            }
            case TableStatement.CreateTableAs create ->
                    new TableCopies(session, ddl, this, transactions).run(create);
        };
    }

    String run(RoleStatement statement) {
        begin();
        session.authorize(statement, changes().known(), searchPath());
        if (statement instanceof RoleStatement.AlterSetting alter && alter.role() != null) {
            SettingStatements settings =
                    new SettingStatements(session, session.settings(), transactions);
            Roles.alterSettings(
                    alter.role(),
                    alter.database(),
                    defaults -> settings.changedDefaults(defaults, alter.setting()),
                    this);
            return "ALTER ROLE";
        }
        if (statement instanceof RoleStatement.AlterSetting alter
                && alter.role() == null
                && alter.database() != null) {
            SettingStatements settings =
                    new SettingStatements(session, session.settings(), transactions);
            databases()
                    .alterSettings(
                            alter.database().text(),
                            defaults -> settings.changedDefaults(defaults, alter.setting()));
            return "ALTER DATABASE";
        }
        return services.ddl().run(statement, this);
    }

    /// Runs a statement, then updates what uses the row types of the tables that it changed.
    String keepingRowTypes(Supplier<String> statement) {
        Schema before = changes().known();
        String tag = statement.get();
        RowTypeUsers.update(before, this);
        return tag;
    }

    /// Begins a statement, or one inside another.
    void begin() {
        session.calls().beginStatement(transactions.schema());
    }

    /// Runs a DDL statement in the session's transaction. One that restarts sends its notices again.
    <T> T changeSchema(Supplier<T> statement) {
        T result = transactions.changeSchema(statement, session::takeNotices);
        transactions.deferred().removeDropped(changes()::known);
        return result;
    }

    @Override
    public <T> T commitStep(Supplier<T> step) {
        try {
            T result =
                    changeSchema(() -> {
                        begin();
                        return step.get();
                    });
            transactions.commit();
            return result;
        } catch (RuntimeException failure) {
            transactions.rollback();
            throw failure;
        }
    }

    @Override
    public SchemaPublisher publisher() {
        return transactions.publisher();
    }

    @Override
    public void progress(@Nullable IndexProgress progress) {
        session.showProgress(progress);
    }

    /// The new table; null where IF NOT EXISTS found one.
    @Nullable TableDescriptor createTable(TableStatement.CreateTable create) {
        TableDescriptor table = services.ddl().createTable(create, this);
        adopter.run();
        return table;
    }

    private String carryOut(ObjectStatement statement) {
        begin();
        DdlExecutor ddl = services.ddl();
        return switch (statement) {
            case ObjectStatement.Drop drop -> {
                ddl.drop(drop, this);
                yield "DROP " + drop.kind().sql();
            }
            case ObjectStatement.Truncate truncate -> {
                ddl.truncate(truncate, this);
                yield "TRUNCATE TABLE";
            }
            case ObjectStatement.CreateSequence create -> {
                ddl.createSequence(create, this);
                yield "CREATE SEQUENCE";
            }
            case ObjectStatement.CommentOn comment -> {
                ddl.comment(comment, this);
                yield "COMMENT";
            }
            case ObjectStatement.CreateView create -> {
                ddl.createView(create, this);
                yield "CREATE VIEW";
            }
            case ObjectStatement.CreateSchema create -> {
                createSchema(create);
                yield "CREATE SCHEMA";
            }
            case ObjectStatement.AlterObject alter when alter.kind() == ObjectKind.DATABASE -> {
                alterDatabase(alter);
                yield "ALTER DATABASE";
            }
            case ObjectStatement.AlterObject alter -> {
                ddl.alterObject(alter, this);
                yield "ALTER " + alter.kind().sql();
            }
            case ObjectStatement.CreateEnum create -> {
                ddl.createEnum(create, this);
                yield "CREATE TYPE";
            }
            case ObjectStatement.AddEnumValue add -> {
                ddl.addEnumValue(add, this);
                yield "ALTER TYPE";
            }
            case ObjectStatement.RenameEnumValue rename -> {
                ddl.renameEnumValue(rename, this);
                yield "ALTER TYPE";
            }
            case ObjectStatement.CreateComposite create -> {
                ddl.createComposite(create, this);
                yield "CREATE TYPE";
            }
            case ObjectStatement.AlterComposite alter -> {
                ddl.alterComposite(alter, this);
                yield "ALTER TYPE";
            }
            case ObjectStatement.AlterDomain alter -> {
                ddl.alterDomain(alter, this);
                yield "ALTER DOMAIN";
            }
            case ObjectStatement.CreateDomain create -> {
                ddl.createDomain(create, this);
                yield "CREATE DOMAIN";
            }
            case ObjectStatement.RefreshMaterializedView refresh -> {
                session.roles()
                        .actAs(
                                Acls.owner(
                                        changes().known(),
                                        requireRelation(refresh.name(), changes().known()).oid()),
                                () -> ddl.refresh(refresh, this));
                yield "REFRESH MATERIALIZED VIEW";
            }
            case ObjectStatement.AlterSequence alter -> {
                new SequenceChanges(this).alter(alter);
                yield "ALTER SEQUENCE";
            }
            case ObjectStatement.CreateDatabase create -> {
                refuseInBlock("CREATE DATABASE");
                databases().create(create, (oid, owner) -> Ownership.change(oid, owner, this));
                yield "CREATE DATABASE";
            }
            case ObjectStatement.AlterDatabase alter -> {
                databases().alter(alter);
                yield "ALTER DATABASE";
            }
            case ObjectStatement.DropDatabase drop -> {
                refuseInBlock("DROP DATABASE");
                DatabaseDescriptor dropped =
                        changes().known().catalog().database(drop.name().text());
                if (drop.force() && dropped != null && !principal().isSuperuser()) {
                    services.sessions()
                            .in(dropped.oid())
                            .forEach(other -> principal().requireSignal(other.user(), true));
                }
                databases().drop(drop);
                yield "DROP DATABASE";
            }
            case ObjectStatement.CreateExtension create -> {
                Extensions.create(create, this);
                yield "CREATE EXTENSION";
            }
        };
    }

    private Databases databases() {
        return new Databases(
                services.env(),
                services.meta(),
                services.sessions(),
                services.sequences(),
                this,
                session.processId());
    }

    private void alterDatabase(ObjectStatement.AlterObject alter) {
        String name = alter.name().last();
        switch (alter.action()) {
            case AlterAction.RenameTo rename -> databases().rename(name, rename.name().text());
            case AlterAction.OwnerTo change ->
                    Ownership.change(databases().open(name).oid(), change.owner(), this);
            default -> throw Utilities.unsupported("this form of ALTER DATABASE", alter.position());
        }
    }

    private void refuseInBlock(String command) {
        if (session.isInBlock()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    command + " cannot run inside a transaction block");
        }
    }

    @Override
    public long newId() {
        return services.schemas().newId();
    }

    @Override
    public SequencePosition positionOf(SequenceDescriptor sequence) {
        return services.sequences().position(sequence);
    }

    /// The statements inside see the new schema first.
    private void createSchema(ObjectStatement.CreateSchema create) {
        String name = services.ddl().createSchema(create, this);
        if (name == null) {
            return;
        }
        adopter.run();
        NamespaceDescriptor made =
                Check.present(changes().known().namespace(name), "it was just created");
        session.roles()
                .actAs(
                        Acls.owner(changes().known(), made.oid()),
                        () -> createElements(create, name));
    }

    private void createElements(ObjectStatement.CreateSchema create, String name) {
        schemaBeingMade = name;
        try {
            for (Statement element : Namespaces.inCreationOrder(create.elements())) {
                switch (element) {
                    case TableStatement statement -> run(statement);
                    case ObjectStatement statement -> run(statement);
                    default ->
                            throw Utilities.unsupported(
                                    "this statement in CREATE SCHEMA", element.position());
                }
            }
        } finally {
            schemaBeingMade = null;
        }
    }

    @Override
    public SchemaTransaction changes() {
        return transactions.changes();
    }

    @Override
    public List<String> searchPath() {
        String first = schemaBeingMade;
        if (first == null) {
            return session.searchPath();
        }
        List<String> path = new ArrayList<>(List.of(first));
        path.addAll(session.searchPath());
        return path;
    }

    @Override
    public String creationSchema() {
        List<String> path = lastingPath();
        if (path.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "no schema has been selected to create in");
        }
        return path.getFirst();
    }

    @Override
    public @Nullable Object evaluate(Expression expression, SqlType type) {
        String sql =
                "SELECT CAST("
                        + StoredExpressions.draft(expression)
                        + " AS "
                        + AstPrinter.type(nameOf(type))
                        + ")";
        // The client wrote the expression, and it may hold subqueries.
        Schema schema = transactions.schema();
        @Nullable Object[] row =
                firstRow(session.plan(Parser.parseStatement(sql), schema, List.of()), schema);
        return row == null ? null : row[0];
    }

    @Override
    public @Nullable Object @Nullable [] firstRow(String sql) {
        Schema schema = transactions.schema();
        return firstRow(
                session.planUnchecked(Parser.parseStatement(sql), schema, List.of()), schema);
    }

    private @Nullable Object @Nullable [] firstRow(CompiledPlan plan, Schema schema) {
        try (Execution execution = start(plan, schema)) {
            return execution.next();
        }
    }

    @Override
    public void change(String sql) {
        Schema schema = transactions.schema();
        CompiledPlan plan = session.planUnchecked(Parser.parseStatement(sql), schema, List.of());
        try (Execution execution = start(plan, schema)) {
            while (execution.next() != null) {
                Cancellation.check();
            }
        }
    }

    @Override
    public Execution run(StoredQuery query) {
        return start(
                services.binder().bindWithPrivileges(query, bindContext()), transactions.schema());
    }

    Execution run(Query query, List<String> searchPath) {
        Schema schema = transactions.schema();
        BindContext context = new BindContext(schema, searchPath, session.format());
        return start(
                services.binder()
                        .bindWithPrivileges(query, context, List.of(), OpenLiterals.none()),
                schema);
    }

    private Execution start(Binder.Bound bound, Schema schema) {
        CompiledPlan plan =
                new CompiledPlan(services.planner().plan(bound.statement()), bound.privileges());
        return start(session.authorize(plan), schema);
    }

    /// Starts a plan inside a DDL statement, on a snapshot at which it is valid.
    private Execution start(CompiledPlan plan, Schema schema) {
        changes().blockWrites(plan.physical().changedTables());
        if (!plan.physical().writes()) {
            // A table that changed during a wait fails the admission below.
            transactions.lockTables(plan.physical());
        }
        ExecutionContext context = context(schema);
        changes().admitReads(plan.physical().access().scanned());
        transactions.guard().noteReads(schema, plan.physical().access().scanned());
        return plan.start(context);
    }

    @Override
    public void refusePending(TableDescriptor table, String command) {
        if (transactions.deferred().concerns(table.oid())) {
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE,
                    "cannot "
                            + command
                            + " \""
                            + table.name()
                            + "\" because it has pending trigger events");
        }
    }

    @Override
    public Workspace workspace() {
        return session.workspaces().shared();
    }

    private BindContext bindContext() {
        return new BindContext(changes().known(), searchPath(), session.format());
    }

    @Override
    public void checkGenerated(ColumnDescriptor column, TableDescriptor table) {
        services.binder().checkGenerated(column, table, bindContext());
    }

    @Override
    public SqlType typeOfIndexed(
            Expression expression, boolean isPredicate, TableDescriptor table) {
        return services.binder().bindOfIndex(expression, isPredicate, table, bindContext()).type();
    }

    @Override
    public Consumer<@Nullable Object[]> hiddenColumns(TableDescriptor table) {
        ComputedColumns columns =
                new ComputedColumns(
                        services.planner()
                                .computed(
                                        table,
                                        services.binder().generatedOf(table, bindContext())));
        ExecutionContext context = context(changes().known());
        return row -> columns.fill(row, context);
    }

    @Override
    public boolean isVolatile(ColumnDescriptor column) {
        return Exprs.isVolatile(services.binder().defaultOf(column, bindContext()));
    }

    @Override
    public void checkDefault(ColumnDescriptor old, ColumnDescriptor column) {
        services.binder().checkDefault(old, column, bindContext());
    }

    @Override
    public UnaryOperator<@Nullable Object[]> conversion(
            TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using) {
        BoundConversion bound = services.binder().conversion(before, after, using, bindContext());
        return new RowConversion(services.planner().conversion(bound))
                .in(context(changes().known()));
    }

    @Override
    public DefinitionBinder definitions() {
        return definitions(searchPath());
    }

    @Override
    public DefinitionBinder definitions(List<String> searchPath) {
        Schema schema = changes().known();
        SessionFormat format =
                session.format().withNames(services.catalogFunctions().names(schema, searchPath));
        return services.binder().definitions(new BindContext(schema, searchPath, format));
    }

    /// Returns the command tag.
    String upgradeCatalog() {
        begin();
        new DefinitionUpgrade(services.schemas(), this).run();
        return "ADMIN UPGRADE CATALOG";
    }

    TypeName nameOf(SqlType type) {
        return Deparser.typeName(type, transactions.schema(), List.of());
    }

    @Override
    public @Nullable List<Boolean> updatable(ViewDescriptor view, Consumer<String> reason) {
        return services.binder().updatable(view, bindContext(), reason);
    }

    @Override
    public Principal principal() {
        return session.principal();
    }

    @Override
    public RandomSource random() {
        return services.env().random();
    }

    @Override
    public void warn(String sqlState, String message) {
        session.notice(new Notice("WARNING", sqlState, message, null, null));
    }

    @Override
    public SessionFormat format() {
        return session.format();
    }

    @Override
    public void notice(String sqlState, String message, @Nullable String detail) {
        session.notice(new Notice("NOTICE", sqlState, message, detail, null));
    }

    SqlType typeOf(TypeName written) {
        return DdlExecutor.typeOf(written, this);
    }

    /// Makes the statistics of tables anew; of all, where none is named.
    void analyze(List<UtilityStatement.VacuumTarget> targets) {
        Schema schema = transactions.schema();
        if (targets.isEmpty()) {
            for (TableDescriptor table : schema.tables()) {
                analyze(table, Set.of());
            }
        }
        for (UtilityStatement.VacuumTarget target : targets) {
            if (requireRelation(target.table(), schema) instanceof TableDescriptor table) {
                Set<Integer> columns = new TreeSet<>();
                for (Name name : target.columns()) {
                    columns.add(columnId(table, name));
                }
                analyze(table, columns);
            } else {
                session.notice(
                        new Notice(
                                "WARNING",
                                "01000",
                                "skipping \""
                                        + target.table().last()
                                        + "\" --- cannot analyze non-tables or special system tables",
                                null,
                                null));
            }
        }
    }

    private static int columnId(TableDescriptor table, Name name) {
        ColumnDescriptor column = table.column(name.text());
        if (column == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_COLUMN,
                            "column \""
                                    + name.text()
                                    + "\" of relation \""
                                    + table.name()
                                    + "\" does not exist")
                    .withPosition(name.position());
        }
        return column.id();
    }

    /// What only this transaction knows, it has to look at and keep by itself.
    private void analyze(TableDescriptor table, Set<Integer> columnIds) {
        if (!principal().owns(Securable.of(table))
                && !principal().owns(Securable.of(transactions.schema().database()))) {
            warn(
                    "01000",
                    "skipping \""
                            + table.name()
                            + "\" --- only table or database owner can analyze it");
            return;
        }
        if (Schema.isTemporary(table.schema()) || transactions.hasChanged(table)) {
            changeSchema(() -> {
                services.statistics().analyzeWithin(table, columnIds, changes());
                return table;
            });
        } else {
            Transaction reader =
                    transactions.hasSnapshot()
                            ? transactions.forStatement(transactions.schema())
                            : null;
            services.statistics().analyze(table, columnIds, reader, publisher());
        }
    }

    /// Returns the table of the index.
    TableDescriptor requireIndex(QualifiedName name, Schema schema) {
        List<String> qualifier = name.qualifier();
        TableDescriptor table =
                schema.findTableOfIndex(
                        qualifier.isEmpty() ? null : qualifier.getLast(),
                        name.last(),
                        session.searchPath());
        if (table == null) {
            throw missing(name);
        }
        return table;
    }

    private static QuorateException missing(QualifiedName name) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist")
                .withPosition(name.position());
    }

    Relation requireRelation(QualifiedName name, Schema schema) {
        List<String> qualifier = name.qualifier();
        Relation found =
                schema.find(
                        qualifier.isEmpty() ? null : qualifier.getLast(),
                        name.last(),
                        session.searchPath());
        if (found == null) {
            throw missing(name);
        }
        return found;
    }

    ExecutionContext context(Schema schema) {
        session.calls().see(schema);
        return new ExecutionContext(
                transactions.forStatement(schema),
                new Object[0],
                session.calls(),
                session.systemContext(schema),
                transactions::nextHiddenRow,
                session.workspaces().shared(),
                transactions.deferred());
    }
}
