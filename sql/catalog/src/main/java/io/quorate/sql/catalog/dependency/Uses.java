package io.quorate.sql.catalog.dependency;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Flattens [References] to oids and column numbers, for callers that do not ask which part depends on what. An array type
/// counts as its element type. The targets need not exist. Schemas and the columns of an expression's own table are left out.
public final class Uses {
    private Uses() {}

    public static Set<Use> of(@Nullable String expression, Schema schema) {
        return of(References.targetsOf(expression), schema);
    }

    public static Set<Use> of(StoredQuery query, Schema schema) {
        return of(References.targetsOf(query), schema);
    }

    public static Set<Use> of(CatalogObject object, Schema schema) {
        return of(object.references().stream().map(Reference::target).toList(), schema);
    }

    public static Set<Use> of(Collection<Target> targets, Schema schema) {
        Set<Use> uses = new LinkedHashSet<>();
        for (Target target : targets) {
            switch (target) {
                case Reference.Id(CommentTarget to)
                        when to.classOid() == Reference.OPERATOR_CLASS ->
                        addExtension(AvailableExtension.BTREE_GIST.sqlName(), schema, uses);
                case Reference.Id(CommentTarget to) ->
                        uses.add(new Use(objectOf(to, schema), to.subId()));
                case Reference.NamedExtension(String name) -> addExtension(name, schema, uses);
                case Reference.Sql sql -> uses.addAll(of(References.parse(sql), schema));
                case Reference.NamedSchema _, Reference.Columns _ -> {}
            }
        }
        return uses;
    }

    private static long objectOf(CommentTarget address, Schema schema) {
        long oid = address.objectOid();
        CatalogObject other =
                address.subId() == 0 ? schema.typeOfElements(oid) : schema.tableWithPart(oid);
        return other == null ? oid : other.oid();
    }

    private static void addExtension(String name, Schema schema, Set<Use> uses) {
        CatalogObject extension = schema.database().extension(name);
        if (extension != null) {
            uses.add(new Use(extension.oid(), 0));
        }
    }

    /// Whether a default, check, generated column or index of a table calls a user's function.
    public static boolean callRoutine(TableDescriptor table) {
        return Stream.concat(
                        table.columns().stream().map(ColumnDescriptor::expressionSql),
                        table.checks().stream().map(CheckDescriptor::expressionSql))
                .anyMatch(References::namesRoutine);
    }

    /// Returns a bound body with statements whose range tables have changed.
    ///
    /// @param replaced a relation that they may no longer read, or 0
    public static RoutineDescriptor.Standard withStatements(
            RoutineDescriptor.Standard body,
            List<StoredQuery> statements,
            long replaced,
            Schema schema) {
        Set<Use> uses = new LinkedHashSet<>(body.uses());
        uses.removeIf(use -> use.object() == replaced);
        uses.addAll(
                of(
                        statements.stream()
                                .flatMap(each -> References.targetsOf(each).stream())
                                .filter(Reference.Id.class::isInstance)
                                .toList(),
                        schema));
        return new RoutineDescriptor.Standard(body.isReturn(), true, statements, List.copyOf(uses));
    }
}
