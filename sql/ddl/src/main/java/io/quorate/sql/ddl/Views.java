package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.DefinitionBinder.BoundView;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.CreateView;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Derivation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// CREATE [OR REPLACE] VIEW.
final class Views {
    private Views() {}

    static void create(CreateView statement, CatalogSession session) {
        if (statement.persistence() == Persistence.UNLOGGED) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "views cannot be unlogged because they do not have storage");
        }
        String place =
                ObjectNames.creationSchema(statement.name(), statement.persistence(), session);
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        String name = statement.name().last();
        BoundView bound =
                session.definitions()
                        .view(
                                statement.recursive()
                                        ? recursiveQuery(statement)
                                        : statement.query());
        bound.query()
                .sources()
                .forEach(source -> changes.lock(DdlLock.KEEP_DEFINITION, source.oid()));
        List<ViewColumn> columns = columns(statement, bound.columns(), session);
        String schemaName = placeOf(bound, name, place, session);
        ViewDescriptor before = existing(statement, schemaName, schema);
        if (before != null) {
            RunningScript.requireMember(before, session);
            changes.lock(DdlLock.MAY_ALTER, before);
            checkReplacement(before, columns, schema);
        }
        ViewDescriptor view =
                new ViewDescriptor(
                        before == null ? session.newId() : before.oid(),
                        schemaName,
                        name,
                        columns,
                        bound.query(),
                        ViewDescriptor.CheckOption.NONE,
                        false,
                        false,
                        false,
                        before == null ? List.of() : before.triggers());
        List<Option> options = new ArrayList<>(statement.options());
        if (statement.checkOption() != ObjectStatement.CheckOption.NONE) {
            Option.Value level = new Option.Value.Text(statement.checkOption().name());
            options.add(new Option("check_option", level, statement.position()));
        }
        changes.put(
                withUpdatable(
                        WrittenParameters.ofNewView(options, session).applyTo(view), session));
        // Once more as it will be read: it must not be inside itself.
        session.definitions().query(view.query());
    }

    /// Returns `WITH RECURSIVE name (columns) AS (query) SELECT columns FROM name`.
    private static Query recursiveQuery(CreateView statement) {
        int position = statement.position();
        if (statement.checkOption() != ObjectStatement.CheckOption.NONE) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "WITH CHECK OPTION not supported on recursive views");
        }
        String name = statement.name().last();
        With.CommonTable table =
                new With.CommonTable(
                        new Name(name, position),
                        statement.columns(),
                        With.Materialization.DEFAULT,
                        statement.query(),
                        null,
                        null);
        Query select =
                Statements.selectColumns(
                        statement.columns().stream().map(Name::text).toList(),
                        new TableReference(
                                new QualifiedName(List.of(name), position),
                                false,
                                null,
                                null,
                                position));
        return new Query(
                new With(true, List.of(table), position),
                select.body(),
                List.of(),
                null,
                false,
                null,
                List.of(),
                position);
    }

    /// Records which of the view's columns can be changed through it.
    private static ViewDescriptor withUpdatable(ViewDescriptor view, CatalogSession session) {
        List<Boolean> updatable = session.definitions().updatable(view, _ -> {});
        if (updatable == null) {
            return view;
        }
        List<ViewColumn> columns = new ArrayList<>();
        for (int i = 0; i < updatable.size(); i++) {
            ViewColumn column = view.columns().get(i);
            columns.add(
                    new ViewColumn(
                            column.name(),
                            column.type(),
                            updatable.get(i),
                            column.collation(),
                            column.domain()));
        }
        return view.withUpdatable(columns);
    }

    /// A view of something temporary is temporary, too.
    private static String placeOf(
            BoundView bound, String name, String place, CatalogSession session) {
        TemporaryObjects temporary = session.changes().temporary();
        boolean becomesTemporary =
                !Schema.isTemporary(place)
                        && Uses.of(bound.query(), session.changes().known()).stream()
                                .anyMatch(target -> temporary.hasRelation(target.object()));
        if (becomesTemporary) {
            session.notice("00000", "view \"" + name + "\" will be a temporary view");
        }
        return becomesTemporary ? temporary.namespace() : place;
    }

    private static List<ViewColumn> columns(
            CreateView statement, List<OutputColumn> outputs, CatalogSession session) {
        List<Name> names = statement.columns();
        if (names.size() > outputs.size()) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "CREATE VIEW specifies more column names than columns");
        }
        List<ViewColumn> columns = new ArrayList<>();
        for (int i = 0; i < outputs.size(); i++) {
            OutputColumn output = outputs.get(i);
            String name = i < names.size() ? names.get(i).text() : output.name();
            if (columns.stream().anyMatch(column -> column.name().equals(name))) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_COLUMN,
                        "column \"" + name + "\" specified more than once");
            }
            TypeKind kind = output.type().kind();
            if (output.type().sameTypeAs(SqlType.RECORD)
                    || Objects.requireNonNullElse(output.type().element(), output.type())
                            .sameTypeAs(SqlType.CSTRING)
                    || kind == TypeKind.PSEUDO) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "column \"" + name + "\" has pseudo-type " + output.type().format());
            }
            TypeResolver.refuseTemporary(
                    output.type(), session.changes().known(), statement.position());
            Derivation collation = output.declared().collation();
            if (!collation.isDetermined()) {
                throw Derivation.undetermined("view column \"" + name + "\"");
            }
            columns.add(
                    new ViewColumn(
                            name,
                            output.type(),
                            false,
                            ColumnCollations.derived(collation, output.type(), session),
                            session.changes().allows(ClusterFeature.VIEW_DOMAINS)
                                    ? output.declared().domain()
                                    : 0));
        }
        return columns;
    }

    /// The view to replace; null where the name is free.
    private static @Nullable ViewDescriptor existing(
            CreateView statement, String schemaName, Schema schema) {
        String name = statement.name().last();
        if (!schema.isTaken(schemaName, name)) {
            return null;
        }
        if (!statement.orReplace()) {
            throw DdlErrors.relationExists(name);
        }
        Relation relation = schema.find(schemaName, name, List.of());
        if (relation instanceof ViewDescriptor view) {
            return view;
        }
        throw new QuorateException(ErrorCode.WRONG_OBJECT_TYPE, "\"" + name + "\" is not a view");
    }

    /// The columns that a view has stay; more may follow.
    private static void checkReplacement(
            ViewDescriptor before, List<ViewColumn> columns, Schema schema) {
        if (columns.size() < before.columns().size()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION, "cannot drop columns from view");
        }
        for (int i = 0; i < before.columns().size(); i++) {
            ViewColumn old = before.columns().get(i);
            ViewColumn now = columns.get(i);
            if (!old.name().equals(now.name())) {
                throw new QuorateException(
                                ErrorCode.INVALID_TABLE_DEFINITION,
                                "cannot change name of view column \""
                                        + old.name()
                                        + "\" to \""
                                        + now.name()
                                        + "\"")
                        .withHint(
                                "Use ALTER VIEW ... RENAME COLUMN ... to change name of view column"
                                        + " instead.");
            }
            // Older releases gave an array of a table's rows the type record[].
            SqlType element = now.type().element();
            boolean refined =
                    SqlType.RECORD.equals(old.type().element())
                            && element != null
                            && element.kind() == TypeKind.RECORD;
            // They also gave ARRAY[…] no modifier, and CASE and COALESCE that of one branch.
            refined |=
                    now.type().equals(old.type().withTypmod(-1))
                            || (now.type().isArray()
                                    && old.type().equals(now.type().withTypmod(-1)));
            if ((!old.type().equals(now.type()) && !refined) || old.domain() != now.domain()) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "cannot change data type of view column \""
                                + old.name()
                                + "\" from "
                                + typeOf(old, schema)
                                + " to "
                                + typeOf(now, schema));
            }
            if (Collations.mismatch(old.type(), old.collation(), now.collation(), schema)) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "cannot change collation of view column \"%s\" from \"%s\" to \"%s\""
                                .formatted(
                                        old.name(),
                                        Collations.describe(old.collation(), schema).name(),
                                        Collations.describe(now.collation(), schema).name()));
            }
        }
    }

    private static String typeOf(ViewColumn column, Schema schema) {
        return column.domain() == 0
                ? column.type().format()
                : RoutineTypes.format(column.domain(), schema, List.of(Schema.PUBLIC));
    }
}
