package io.quorate.sql.stored;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.ast.Expression.FunctionCall;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import java.util.ArrayList;
import java.util.List;

/// Adds `pg_catalog` to the names of [later built-ins][LaterBuiltIns]. In bound SQL a plain name always means a built-in,
/// but a user's object can take it when the text is shown or becomes part of a new definition.
public record BuiltInNames(Functions functions, Schema schema, List<String> searchPath) {

    /// Qualifies the functions and types in bound SQL that users' objects on the search path could hide.
    public <T extends Node> T qualifyHidden(T bound) {
        return Trees.rewrite(bound, this::qualifyNode);
    }

    private Node qualifyNode(Node node) {
        return switch (node) {
            case TypeName type when schema.hidesBuiltInType(type.name().last(), searchPath) ->
                    qualified(type);
            case FunctionCall call when isHidden(call.name()) || isHiddenInExtension(call) ->
                    BoundSqlWriter.renamed(
                            (FunctionCall) Trees.mapChildren(call, this::qualifyHidden),
                            QualifiedName.system(call.name().last(), 0));
            default -> node;
        };
    }

    /// Also true for the name inside a [BoundSql.RoutineCall], which is harmless: that call goes by its oid.
    private boolean isHidden(QualifiedName name) {
        return name.qualifier().isEmpty()
                && AvailableExtension.neededBy(name.parts()) == null
                && (SqlJson.named(name.parts()) != null
                        || functions.named(name.last()).stream()
                                .anyMatch(each -> LaterBuiltIns.isFunction(each.oid())))
                && !schema.findRoutines(null, name.last(), searchPath).isEmpty();
    }

    /// Whether a user's routine would take the call of a function that a later release added to an extension. It may be in
    /// the extension's own schema, so only `pg_catalog` names the built-in for certain.
    private boolean isHiddenInExtension(FunctionCall call) {
        QualifiedName name = call.name();
        DatabaseDescriptor.Extension extension = AvailableExtension.providing(name.parts(), schema);
        if (extension == null || !name.qualifier().isEmpty()) {
            return false;
        }
        List<RoutineDescriptor> own = new ArrayList<>(schema.findRoutines(null, name.last(), searchPath));
        own.addAll(schema.findRoutines(AvailableExtension.schemaOf(extension, schema), name.last(), searchPath));
        return functions.named(name.last()).stream()
                .filter(each -> LaterBuiltIns.isFunction(each.oid()))
                .map(Routine::argumentTypes)
                .filter(types -> types.size() == call.arguments().size())
                .anyMatch(types -> own.stream().anyMatch(routine -> mayTake(routine, types)));
    }

    private boolean mayTake(RoutineDescriptor routine, List<SqlType> arguments) {
        List<RoutineDescriptor.Parameter> inputs = routine.inputs();
        if (routine.isVariadic() || inputs.size() < arguments.size()) {
            return routine.isVariadic();
        }
        for (int i = 0; i < arguments.size(); i++) {
            SqlType type = RoutineTypes.of(inputs.get(i).typeOid(), schema);
            if (!type.isPolymorphic() && !Casts.canCoerce(arguments.get(i), type, CastContext.IMPLICIT)) {
                return false;
            }
        }
        return inputs.size() == arguments.size() || inputs.get(arguments.size()).defaultSql() != null;
    }

    /// Qualifies the plain name of a later built-in type, so that it means that type under every search path.
    public static TypeName qualified(TypeName type) {
        QualifiedName name = type.name();
        return name.qualifier().isEmpty() && LaterBuiltIns.isType(name.last())
                ? renamed(type, QualifiedName.system(name.last(), name.position()))
                : type;
    }

    /// Returns a type of bound SQL as users see it: a later built-in one is qualified only if it is hidden.
    static TypeName shown(TypeName type, Schema schema, List<String> searchPath) {
        String name = type.name().last();
        if (schema.hidesBuiltInType(name, searchPath)) {
            return qualified(type);
        }
        return LaterBuiltIns.isType(name)
                        && type.name().qualifier().equals(List.of(Schema.PG_CATALOG))
                ? renamed(type, new QualifiedName(List.of(name), 0))
                : type;
    }

    private static TypeName renamed(TypeName type, QualifiedName name) {
        return new TypeName(
                name,
                type.modifiers(),
                type.arrayBounds(),
                type.intervalFields(),
                type.setOf(),
                type.position());
    }
}
