package io.quorate.sql.catalog.builtin;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor.AlteredFunction;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Attributes;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A built-in function or aggregate as a member of an installed extension. It has the same oid in
/// every database, and no descriptor. Its attributes are stored with the [Extension] once they are
/// altered, and its owner and grants under its oid, like those of any object.
///
/// @param namespace the name of the extension's schema
public record ExtensionFunction(Routine routine, Extension extension, String namespace) {
    /// Returns null unless the oid is that of a member of an installed extension.
    public static @Nullable ExtensionFunction find(long oid, Schema schema) {
        Extension extension = AvailableExtension.withFunction(oid, schema.database());
        return extension == null ? null : of(oid, extension, schema);
    }

    public static List<ExtensionFunction> allOf(Extension extension, Schema schema) {
        return AvailableExtension.functionOids(extension).stream()
                .map(oid -> of(oid, extension, schema))
                .toList();
    }

    public static List<ExtensionFunction> all(Schema schema) {
        return schema.database().extensions().stream()
                .flatMap(extension -> allOf(extension, schema).stream())
                .toList();
    }

    private static ExtensionFunction of(long oid, Extension extension, Schema schema) {
        return new ExtensionFunction(
                Check.present(Functions.builtin().byOid((int) oid), "a member is built in"),
                extension,
                AvailableExtension.schemaOf(extension, schema));
    }

    public int oid() {
        return routine.oid();
    }

    public CommentTarget address() {
        return new CommentTarget(CommentTarget.ROUTINE, oid(), 0);
    }

    public RoutineDescriptor.Kind kind() {
        return routine instanceof AggregateFunction
                ? RoutineDescriptor.Kind.AGGREGATE
                : RoutineDescriptor.Kind.FUNCTION;
    }

    public boolean returnsSet() {
        return routine instanceof SqlFunction function && function.returnsSet();
    }

    /// Returns the attributes in force in this database.
    public Attributes attributes() {
        return extension.altered().stream()
                .filter(each -> each.function() == oid())
                .map(AlteredFunction::attributes)
                .findAny()
                .orElseGet(this::initialAttributes);
    }

    public boolean isAltered() {
        return extension.altered().stream().anyMatch(each -> each.function() == oid());
    }

    private Attributes initialAttributes() {
        SqlFunction function = routine instanceof SqlFunction plain ? plain : null;
        return new Attributes(
                function == null ? Volatility.IMMUTABLE : function.volatility(),
                function != null && function.strict(),
                false,
                false,
                's',
                1,
                returnsSet() ? RoutineDescriptor.DEFAULT_ROWS : 0,
                List.of());
    }

    /// Returns the extension in which this function has other attributes.
    public Extension alteredTo(Attributes changed) {
        List<AlteredFunction> altered = new ArrayList<>(extension.altered());
        altered.removeIf(each -> each.function() == oid());
        if (!changed.equals(initialAttributes())) {
            altered.add(new AlteredFunction(oid(), changed));
        }
        return extension.withAltered(altered);
    }

    public boolean isOnPath(List<String> searchPath) {
        return namespace.equals(Schema.PG_CATALOG) || searchPath.contains(namespace);
    }

    /// Returns the name, with its schema if that is not on the search path.
    public String name(List<String> searchPath) {
        return isOnPath(searchPath)
                ? Identifiers.quote(routine.name())
                : Identifiers.quote(List.of(namespace, routine.name()));
    }

    /// Returns the text of its `regprocedure`, such as `similarity(text,text)`.
    public String signature(Schema schema, List<String> searchPath) {
        return routine.argumentTypes().stream()
                .map(type -> RoutineTypes.format(type.oid(), schema, searchPath))
                .collect(Collectors.joining(",", name(searchPath) + "(", ")"));
    }
}
