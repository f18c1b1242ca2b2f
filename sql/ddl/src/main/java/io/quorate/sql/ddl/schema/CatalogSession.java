package io.quorate.sql.ddl.schema;

import io.quorate.sql.access.Principal;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and changes the catalog for one statement, with the session's role, search path and
/// settings. It gives no access to rows, and runs no user's code.
public interface CatalogSession extends NoticeSink {
    /// The schema changes of the session's transaction.
    SchemaTransaction changes();

    /// An id that nothing else ever has.
    default long newId() {
        return changes().newId();
    }

    /// The role that runs the statement.
    Principal principal();

    /// The extension's script that the statement is part of; null if there is none.
    @Nullable RunningScript script();

    /// The schemas that `search_path` names, those that exist.
    List<String> searchPath();

    /// The search path for what outlives the session.
    default List<String> lastingPath() {
        return searchPath().stream().filter(name -> !Schema.isTemporary(name)).toList();
    }

    /// The schema for new objects.
    String creationSchema();

    /// The name of a relation in messages: with its schema where the search path does not lead there.
    default String shown(Relation relation) {
        return shown(relation.schema(), relation.name());
    }

    /// As [#shown(Relation)], for what is none.
    default String shown(String schema, String name) {
        return searchPath().contains(schema) || schema.equals(Schema.PG_CATALOG)
                ? name
                : schema + "." + name;
    }

    /// A relation as messages call it: `view v`.
    default String described(Relation relation) {
        return relation.kind() + " " + shown(relation);
    }

    /// A routine as messages about dependencies call it, whatever its kind: `function f(integer)`.
    default String described(RoutineDescriptor routine) {
        return "function " + RoutineTypes.signature(routine, changes().known(), searchPath());
    }

    /// Binds definitions against the schema as changed so far.
    DefinitionBinder definitions();

    /// As [#definitions()], with another search path.
    DefinitionBinder definitions(List<String> searchPath);

    /// As [#definitions()], against another version of the schema.
    DefinitionBinder definitionsIn(Schema schema);

    /// Throws UNDEFINED_OBJECT.
    String setting(String name);

    /// How values are shown now.
    SessionFormat format();
}
