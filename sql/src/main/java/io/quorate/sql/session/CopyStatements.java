package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RelationColumn;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.RepeatedInsert;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.session.copy.BinaryCopyDecoder;
import io.quorate.sql.session.copy.BinaryCopyEncoder;
import io.quorate.sql.session.copy.CopyDecoder;
import io.quorate.sql.session.copy.CopyEncoder;
import io.quorate.sql.session.copy.CopyFilter;
import io.quorate.sql.session.copy.CopyOptions;
import io.quorate.sql.session.copy.CopyReader;
import io.quorate.sql.session.copy.CopyRowSize;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// COPY, both ways. Into a table it runs a prepared INSERT once per row, in the session's transaction or as
/// a bulk load; out of one, or of a query, it runs a SELECT.
final class CopyStatements {
    /// So many rows are checked against unique indexes at once.
    private static final int ROWS_PER_LOCK = 1000;

    private final SqlSession session;
    private final Services services;
    private final TransactionState transactions;

    CopyStatements(SqlSession session, Services services, TransactionState transactions) {
        this.session = session;
        this.services = services;
        this.transactions = transactions;
    }

    UtilityResult run(UtilityStatement.Copy copy) {
        if (!(copy.end() instanceof UtilityStatement.CopyEnd.Client)) {
            throw Utilities.unsupported(
                    "COPY with a file or program on the server", copy.position());
        }
        CopyOptions options = CopyOptions.of(copy.options(), copy.from());
        return copy.from() ? from(copy, options) : to(copy, options);
    }

    private UtilityResult from(UtilityStatement.Copy copy, CopyOptions options) {
        if (!(copy.source() instanceof UtilityStatement.CopySource.Table source)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "COPY query is only allowed with COPY TO");
        }
        services.schemas().refresh();
        boolean isAlone = session.takeSyncExpected() && transactions.isFresh();
        for (boolean isFirstTry = true; ; isFirstTry = false) {
            Schema schema = transactions.schema();
            Relation named = transactions.resolve(() -> withColumns(source));
            TableDescriptor table = table(named);
            List<ColumnDescriptor> columns = columns(source, named);
            options.requireColumns(names(columns), name -> table.column(name) != null);
            List<@Nullable SqlType> types = new ArrayList<>();
            columns.forEach(column -> types.add(column.type()));
            CompiledPlan plan =
                    session.plan(
                            Parser.parseStatement(Loader.insertSql(named, columns)), schema, types);
            transactions.requireWritable(plan.physical(), "COPY FROM");
            Expression where = copy.where();
            CompiledPlan filter =
                    where == null
                            ? null
                            : session.plan(CopyFilter.query(where, table, columns), schema, types);
            if (transactions.lockTables(plan.physical())
                    && transactions.guard().awaitWritable(plan.physical())) {
                Transaction transaction =
                        isAlone
                                ? transactions.forLoad(schema, table)
                                : transactions.forStatement(schema);
                if (transactions.guard().admit(schema, plan.physical(), transaction, isFirstTry)) {
                    return new UtilityResult.CopyIn(
                            new Loader(
                                    table,
                                    columns,
                                    options,
                                    schema,
                                    plan,
                                    filter,
                                    transaction,
                                    isAlone));
                }
                if (isAlone) {
                    transactions.rollback();
                }
            }
            Cancellation.check();
        }
    }

    private UtilityResult to(UtilityStatement.Copy copy, CopyOptions options) {
        if (options.matchHeader()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "cannot use \"match\" with HEADER in COPY TO");
        }
        for (boolean isFirstTry = true; ; isFirstTry = false) {
            Statement query =
                    switch (copy.source()) {
                        case UtilityStatement.CopySource.Rows rows -> rows.statement();
                        case UtilityStatement.CopySource.Table source ->
                                transactions.resolve(() -> selectOf(source));
                    };
            Schema schema = transactions.schema();
            CompiledPlan plan = session.plan(query, schema, List.of());
            options.requireColumns(
                    plan.physical().columns().stream().map(OutputColumn::name).toList(),
                    name ->
                            copy.source() instanceof UtilityStatement.CopySource.Table source
                                    && relation(source.name(), schema).columns().stream()
                                            .anyMatch(column -> column.name().equals(name)));
            transactions.requireWritable(plan.physical(), plan.physical().kind().name());
            if (transactions.lockTables(plan.physical())
                    && transactions.guard().awaitWritable(plan.physical())) {
                Transaction transaction = transactions.forStatement(schema);
                if (transactions.guard().admit(schema, plan.physical(), transaction, isFirstTry)) {
                    return new UtilityResult.CopyOut(
                            new Unloader(plan, options, schema, transaction));
                }
            }
            Cancellation.check();
        }
    }

    /// The relation, if it has the columns that are listed.
    private Relation withColumns(UtilityStatement.CopySource.Table source) {
        Relation named = relation(source.name(), transactions.schema());
        columns(source, named);
        return named;
    }

    private Statement selectOf(UtilityStatement.CopySource.Table source) {
        Schema schema = transactions.schema();
        Relation relation = relation(source.name(), schema);
        if (relation instanceof ViewDescriptor) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot copy from view \"" + relation.name() + "\"")
                    .withHint("Try the COPY (SELECT ...) TO variant.");
        }
        List<String> names = new ArrayList<>();
        if (source.columns().isEmpty()) {
            copied(relation).forEach(column -> names.add(column.name()));
        } else {
            source.columns().forEach(column -> names.add(column.text()));
        }
        return Parser.parseStatement(
                "SELECT "
                        + names.stream().map(Identifiers::quote).collect(Collectors.joining(", "))
                        + " FROM "
                        + Identifiers.quote(relation.schema())
                        + "."
                        + Identifiers.quote(relation.name()));
    }

    private Relation relation(QualifiedName name, Schema schema) {
        schema.refuseOtherDatabase(name.parts());
        List<String> qualifier = name.qualifier();
        Relation found =
                schema.find(
                        qualifier.isEmpty() ? null : qualifier.getLast(),
                        name.last(),
                        session.searchPath());
        if (found == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "relation \"" + String.join(".", name.parts()) + "\" does not exist")
                    .withPosition(name.position());
        }
        return found;
    }

    /// The table that holds the rows of a table or partition.
    private static TableDescriptor table(Relation relation) {
        return switch (relation) {
            case TableDescriptor table -> table;
            case TablePart part -> part.table();
            case ViewDescriptor _, SystemView _ ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot copy to \"" + relation.name() + "\"");
        };
    }

    private static List<ColumnDescriptor> columns(
            UtilityStatement.CopySource.Table source, Relation named) {
        TableDescriptor table = table(named);
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (Name name : source.columns()) {
            ColumnDescriptor column = table.column(name.text());
            if (column == null) {
                throw new QuorateException(
                                ErrorCode.UNDEFINED_COLUMN,
                                "column \""
                                        + name.text()
                                        + "\" of relation \""
                                        + named.name()
                                        + "\" does not exist")
                        .withPosition(name.position());
            }
            columns.add(column);
        }
        if (columns.isEmpty()) {
            copied(named).forEach(column -> columns.add((ColumnDescriptor) column));
        }
        return columns;
    }

    private static List<String> names(List<ColumnDescriptor> columns) {
        return columns.stream().map(ColumnDescriptor::name).toList();
    }

    /// What COPY means without a list of columns: those that are not computed.
    private static List<? extends RelationColumn> copied(Relation relation) {
        return relation.columns().stream()
                .filter(column ->
                        !(column instanceof ColumnDescriptor stored && stored.isGenerated()))
                .toList();
    }

    private ExecutionContext context(
            Transaction transaction, @Nullable Object[] parameters, Schema schema) {
        return new ExecutionContext(
                transaction,
                parameters,
                session.calls(),
                session.systemContext(schema),
                transactions::nextHiddenRow,
                session.workspaces().shared(),
                transactions.deferred());
    }

    /// COPY FROM STDIN.
    private final class Loader implements CopyInSink {
        private final TableDescriptor table;
        private final List<ColumnDescriptor> columns;
        private final Schema schema;
        private final RepeatedInsert insert;
        private final @Nullable CompiledPlan filter;

        /// The current row, as the parameters of `context`.
        private final @Nullable Object[] values;

        private final ExecutionContext context;

        /// Null if the rows go into the transaction.
        private final @Nullable TableLoad load;

        /// Whether it commits by itself, so that what is wrong is told instead of the number of rows.
        private final boolean isAlone;

        private final CopyOptions options;
        private final CopyReader decoder;
        private final SessionFormat format = session.format();
        private long rows;

        Loader(
                TableDescriptor table,
                List<ColumnDescriptor> columns,
                CopyOptions options,
                Schema schema,
                CompiledPlan plan,
                @Nullable CompiledPlan filter,
                Transaction transaction,
                boolean isAlone) {
            this.table = table;
            this.columns = columns;
            this.schema = schema;
            this.options = options;
            this.isAlone = isAlone;
            this.filter = filter;
            insert = new RepeatedInsert(plan);
            session.calls().beginStatement(schema);
            values = new Object[columns.size()];
            context = context(transaction, values, schema);
            load = transactions.allowsLoadInto(table) ? newLoad() : null;
            decoder =
                    options.binary()
                            ? new BinaryCopyDecoder(columns.size(), this::binaryRow)
                            : new CopyDecoder(options, table.name(), names(columns), this::textRow);
        }

        private TableLoad newLoad() {
            List<IndexDescriptor> indexes =
                    table.secondary().stream()
                            .filter(index -> index.state() != IndexDescriptor.State.DELETE_ONLY)
                            .toList();
            return transactions
                    .changes()
                    .newLoad(new TableRows(table), indexes, context.workspace(), this::duplicate);
        }

        private QuorateException duplicate(
                IndexDescriptor index, @Nullable Object[] row, long line) {
            QuorateException error = DuplicateKey.error(table, index, row, format, schema);
            return line == TableLoad.NO_LINE ? error : error.withContext(line(line));
        }

        @Override
        public int columnCount() {
            return columns.size();
        }

        @Override
        public boolean binary() {
            return options.binary();
        }

        @Override
        public void data(ByteSlice piece) {
            decoder.data(piece);
        }

        @Override
        public String finish() {
            decoder.finish();
            String warning = decoder instanceof CopyDecoder text ? text.warning() : null;
            if (warning != null) {
                session.notice(new Session.Notice("WARNING", "01000", warning, null, null));
            }
            insert.finish(context);
            context.transaction().endStatement();
            if (load != null) {
                load.finish();
            }
            if (isAlone) {
                transactions.commit();
            }
            return "COPY " + rows;
        }

        @Override
        public void abort(String reason) {
            // The session fails the transaction, which takes the rows back.
        }

        static String insertSql(Relation table, List<ColumnDescriptor> columns) {
            StringBuilder sql = new StringBuilder("INSERT INTO ");
            sql.append(Identifiers.quote(table.schema()))
                    .append('.')
                    .append(Identifiers.quote(table.name()))
                    .append(" (")
                    .append(
                            columns.stream()
                                    .map(column -> Identifiers.quote(column.name()))
                                    .collect(Collectors.joining(", ")))
                    .append(") OVERRIDING SYSTEM VALUE VALUES (");
            for (int i = 1; i <= columns.size(); i++) {
                sql.append(i > 1 ? ", $" : "$").append(i);
            }
            return sql.append(')').toString();
        }

        private void textRow(List<@Nullable String> fields) {
            for (int i = 0; i < values.length; i++) {
                values[i] = decoded(columns.get(i), fields.get(i));
            }
            row();
        }

        private void binaryRow(List<@Nullable ByteSlice> fields) {
            for (int i = 0; i < values.length; i++) {
                ByteSlice field = fields.get(i);
                try {
                    values[i] =
                            field == null
                                    ? null
                                    : session.decodeBinary(columns.get(i).type(), field);
                } catch (QuorateException error) {
                    throw error.withContext(line() + ", column " + columns.get(i).name());
                }
            }
            row();
        }

        private void row() {
            Cancellation.step();
            try {
                if (!isWanted()) {
                    return;
                }
                if (load == null) {
                    insert.row(context);
                } else {
                    insert.load(context, load, decoder.lineNumber());
                }
            } catch (QuorateException error) {
                // A text decoder adds the line itself.
                throw options.binary() ? error.withContext(line()) : error;
            }
            rows++;
            try {
                if (load != null) {
                    load.endRow();
                } else if (rows % ROWS_PER_LOCK == 0) {
                    context.transaction().endStatement();
                    insert.endBatch(context);
                }
            } catch (QuorateException error) {
                // Any row of the batch may be the cause.
                throw error.withContext(
                        "COPY " + table.name() + ", up to line " + decoder.lineNumber());
            }
        }

        private boolean isWanted() {
            if (filter == null) {
                return true;
            }
            try (Execution execution = filter.start(context)) {
                return execution.next() != null;
            }
        }

        private @Nullable Object decoded(ColumnDescriptor column, @Nullable String field) {
            if (field == null) {
                return null;
            }
            try {
                return TypeText.decode(column.type(), field, format);
            } catch (QuorateException error) {
                throw error.withContext(
                        line() + ", column " + column.name() + ": " + CopyDecoder.excerpt(field));
            }
        }

        private String line() {
            return line(decoder.lineNumber());
        }

        private String line(long number) {
            return "COPY " + table.name() + ", line " + number;
        }
    }

    /// COPY TO STDOUT.
    private final class Unloader implements CopyOutSource {
        private final List<OutputColumn> columns;
        private final CopyOptions options;
        private final CopyEncoder encoder;
        private final Execution execution;
        private final SessionFormat format = session.format();
        private boolean headerDue;
        private boolean endDue;
        private long rows;

        Unloader(CompiledPlan plan, CopyOptions options, Schema schema, Transaction transaction) {
            columns = plan.physical().columns();
            encoder = new CopyEncoder(options, columns.stream().map(OutputColumn::name).toList());
            this.options = options;
            headerDue = options.header() || options.binary();
            endDue = options.binary();
            session.calls().beginStatement(schema);
            execution = plan.start(context(transaction, new Object[0], schema));
        }

        @Override
        public int columnCount() {
            return columns.size();
        }

        @Override
        public boolean binary() {
            return options.binary();
        }

        @Override
        public @Nullable ByteSlice next() {
            if (headerDue) {
                headerDue = false;
                return options.binary() ? BinaryCopyEncoder.header() : encoder.header();
            }
            @Nullable Object[] row = execution.next();
            if (row != null) {
                rows++;
                Cancellation.step();
                return options.binary() ? binary(row) : text(row);
            }
            execution.close();
            if (endDue) {
                endDue = false;
                return BinaryCopyEncoder.end();
            }
            return null;
        }

        private ByteSlice text(@Nullable Object[] row) {
            @Nullable String[] fields = new String[row.length];
            long bytes = 0;
            for (int i = 0; i < row.length; i++) {
                Object value = row[i];
                fields[i] =
                        value == null
                                ? null
                                : TypeText.encode(columns.get(i).type(), value, format);
                bytes += ValueSize.estimate(fields[i]);
                CopyRowSize.count(bytes);
            }
            return encoder.row(fields);
        }

        private ByteSlice binary(@Nullable Object[] row) {
            @Nullable ByteSlice[] fields = new ByteSlice[row.length];
            long bytes = 0;
            for (int i = 0; i < row.length; i++) {
                Object value = row[i];
                if (value != null) {
                    ByteWriter out = new ByteWriter(16);
                    new Column(session, columns.get(i)).writeBinary(value, out);
                    fields[i] = out.toSlice();
                    bytes += out.length();
                    CopyRowSize.count(bytes);
                }
            }
            return BinaryCopyEncoder.row(fields);
        }

        @Override
        public String tag() {
            return "COPY " + rows;
        }
    }
}
