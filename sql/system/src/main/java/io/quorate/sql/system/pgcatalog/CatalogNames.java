package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.EnumType;
import io.quorate.sql.catalog.TypeDescriptor.Label;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.pgcatalog.ObjectIndex.Named;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.textsearch.catalog.TextSearchKind;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The names behind the `reg…` types, seen from one search path.
public record CatalogNames(ObjectIndex objects, RoutineNames routines, List<String> searchPath)
        implements ObjectNames {
    @Override
    public @Nullable String nameOf(SqlType regType, long oid) {
        if (regType.kind() == TypeKind.ENUM) {
            Label label =
                    schema().type(regType.oid()) instanceof EnumType type ? type.label(oid) : null;
            return label == null ? null : label.text();
        }
        if (oid == 0) {
            return "-";
        }
        return switch (regType.name()) {
            case "regclass" -> relationName(oid);
            case "regproc" -> routineName(oid);
            case "regprocedure" -> {
                ExtensionFunction member = ExtensionFunction.find(oid, schema());
                if (member != null) {
                    yield member.signature(schema(), searchPath);
                }
                RoutineDescriptor routine = schema().routine(oid);
                yield routine == null
                        ? qualifiedIfHidden(oid, routines.signature(oid))
                        : RoutineTypes.signature(routine, schema(), searchPath);
            }
            case "regoper" -> new OperatorNames(this).name(oid);
            case "regoperator" -> new OperatorNames(this).signature(oid);
            case "regnamespace" -> schemaName(oid);
            case "regtype" -> typeName(oid);
            case "regconfig" -> TextSearchFamily.nameOf(this, TextSearchKind.CONFIGURATION, oid);
            case "regdictionary" -> TextSearchFamily.nameOf(this, TextSearchKind.DICTIONARY, oid);
            case "regrole" -> {
                String role = roleName(oid);
                yield role == null ? null : Identifiers.quote(role);
            }
            default -> ObjectNames.NONE.nameOf(regType, oid);
        };
    }

    @Override
    public @Nullable Long oidOf(SqlType regType, String name) {
        if (regType.kind() == TypeKind.ENUM) {
            Label label =
                    schema().type(regType.oid()) instanceof EnumType type ? type.label(name) : null;
            return label == null ? null : label.order();
        }
        if (name.strip().equals("-")) {
            return 0L;
        }
        return switch (regType.name()) {
            case "regclass" -> relationOid(name);
            case "regproc" -> routineOid(name);
            case "regoper" -> new OperatorNames(this).oidOfName(name);
            case "regoperator" -> new OperatorNames(this).oidOfSignature(name);
            case "regprocedure" ->
                    name.contains("(")
                            ? routines.oid(Parser.parseSignature(name), schema(), searchPath)
                            : routineOid(name);
            case "regnamespace" -> schemaOid(parts(name).getLast());
            case "regrole" -> roleOid(parts(name).getLast());
            case "regtype" -> typeOid(name);
            case "regconfig" -> TextSearchFamily.oidOf(this, TextSearchKind.CONFIGURATION, name);
            case "regdictionary" -> TextSearchFamily.oidOf(this, TextSearchKind.DICTIONARY, name);
            default -> ObjectNames.NONE.oidOf(regType, name);
        };
    }

    @Override
    public boolean listsRoutine(long oid) {
        return LaterBuiltIns.isListed(oid, schema());
    }

    /// With its schema unless the name alone means it.
    private @Nullable String routineName(long oid) {
        ExtensionFunction member = ExtensionFunction.find(oid, schema());
        if (member != null) {
            return member.name(searchPath);
        }
        RoutineDescriptor routine = schema().routine(oid);
        if (routine == null) {
            return qualifiedIfHidden(oid, routines.name(oid));
        }
        String name = Identifiers.quote(routine.name());
        return Objects.equals(routineOid(name), routine.oid())
                ? name
                : Identifiers.quote(List.of(routine.schema(), routine.name()));
    }

    private @Nullable String qualifiedIfHidden(long builtIn, @Nullable String text) {
        return isFunctionHidden(builtIn) ? Schema.PG_CATALOG + "." + text : text;
    }

    /// Returns the name of a type in the signature of a built-in function. An extension's type has
    /// its schema if that is not on the search path.
    public String signatureType(SqlType type) {
        SqlType element = type.isArray() ? type.element() : type;
        return element != null && ExtensionTypes.has(element.oid())
                ? RoutineTypes.format(type.oid(), schema(), searchPath)
                : type.withTypmod(-1).format();
    }

    /// Whether it is an extension's function off the search path, or a later built-in function whose
    /// name means a user's routine.
    public boolean isFunctionHidden(long oid) {
        ExtensionFunction member = ExtensionFunction.find(oid, schema());
        if (member != null) {
            return !member.isOnPath(searchPath);
        }
        String name = routines.name(oid);
        return name != null
                && (routines.builtIn(oid) != null || BuiltInTrigger.named(List.of(name)) != null)
                && LaterBuiltIns.isFunction((int) oid)
                && AvailableExtension.neededBy(List.of(name)) == null
                && schema().findRoutines(null, name, searchPath).stream()
                        .anyMatch(own ->
                                LaterBuiltIns.predatesFunction(own, (int) oid, schema())
                                        || searchPath.indexOf(own.schema())
                                                < searchPath.indexOf(Schema.PG_CATALOG));
    }

    /// Null unless exactly one routine has the name.
    private @Nullable Long routineOid(String name) {
        List<String> parts = parts(name);
        String namespace = parts.size() < 2 ? null : parts.get(parts.size() - 2);
        List<RoutineDescriptor> own = schema().findRoutines(namespace, parts.getLast(), searchPath);
        boolean mayBeBuiltIn = RoutineNames.mayBeBuiltIn(parts, schema());
        if (own.isEmpty()) {
            return mayBeBuiltIn ? routines.oid(parts.getLast()) : null;
        }
        boolean isAlone =
                own.stream().allMatch(each -> each.inputTypes().equals(own.getFirst().inputTypes()))
                        && (namespace != null
                                || !mayBeBuiltIn
                                || !routines.competes(own.getFirst(), schema(), searchPath));
        return isAlone ? (Long) own.getFirst().oid() : null;
    }

    public @Nullable String roleName(long oid) {
        RoleDescriptor role = RoleDirectory.find(schema(), oid);
        return role == null ? null : role.name();
    }

    private @Nullable Long roleOid(String name) {
        RoleDescriptor role = RoleDirectory.find(schema(), name);
        return role == null ? null : (Long) role.oid();
    }

    private @Nullable String typeName(long oid) {
        TypeDescriptor element = schema().typeOfElements(oid);
        TypeDescriptor made = element == null ? schema().typeOrRowType(oid) : element;
        if (made == null) {
            SqlType pseudo = RoutineTypes.withoutValues(oid);
            if (pseudo != null) {
                return pseudo.name();
            }
            return Types.byOid((int) oid) != null
                    ? RoutineTypes.format(oid, schema(), searchPath)
                    : null;
        }
        boolean visible = isVisible(made);
        return (visible
                        ? Identifiers.quote(made.name())
                        : Identifiers.quote(List.of(made.schema(), made.name())))
                + (element == null ? "" : "[]");
    }

    /// Whether its bare name stands for the type.
    public boolean isVisible(TypeDescriptor type) {
        TypeDescriptor found = schema().findTypeOrRowType(null, type.name(), searchPath);
        return found != null
                && found.oid() == type.oid()
                && (Types.byName(type.name()) == null
                        || schema().hidesBuiltInType(type.name(), searchPath));
    }

    private @Nullable Long typeOid(String name) {

        boolean isArray = name.strip().endsWith("[]");
        String element = isArray ? name.substring(0, name.lastIndexOf("[]")) : name;
        // A modifier, as in vector(3), does not change the oid.
        List<String> parts = parts(element.replaceFirst("\\(\\s*\\d+\\s*\\)\\s*$", ""));
        Long builtIn = ObjectNames.NONE.oidOf(SqlType.REGTYPE, name);
        if (builtIn != null
                && (parts.size() > 1 || !schema().hidesBuiltInType(parts.getLast(), searchPath))) {
            return builtIn;
        }
        TypeDescriptor made =
                schema().findTypeOrRowType(
                                parts.size() < 2 ? null : parts.get(parts.size() - 2),
                                parts.getLast(),
                                searchPath);
        for (SqlType pseudo : RoutineTypes.WITHOUT_VALUES) {
            if (made == null && !isArray && parts.getLast().equals(pseudo.name())) {
                return (long) pseudo.oid();
            }
        }
        return made == null ? null : (Long) (isArray ? made.arrayOid() : made.oid());
    }

    /// As the search path asks for it: with the schema where the bare name means another relation.
    @Nullable String relationName(long oid) {
        Named relation = objects.relation(oid);
        if (relation == null) {
            return null;
        }
        return objects.isVisible(relation, searchPath)
                ? Identifiers.quote(relation.name())
                : Identifiers.quote(List.of(relation.schema(), relation.name()));
    }

    private @Nullable Long relationOid(String name) {
        List<String> parts = parts(name);
        String schemaName = parts.size() < 2 ? null : parts.get(parts.size() - 2);
        Named relation = objects.relation(schemaName, parts.getLast(), searchPath);
        return relation == null ? null : relation.oid();
    }

    private @Nullable String schemaName(long oid) {
        String name = Oids.schemaName(schema(), oid);
        return name == null ? null : Identifiers.quote(name);
    }

    private @Nullable Long schemaOid(String name) {
        return schema().hasNamespace(name) ? (Long) Oids.schema(schema(), name) : null;
    }

    /// The parts of a name with dots: those in quotes as they are, the others in lower case.
    static List<String> parts(String name) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        boolean quoted = false;
        String text = name.strip();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' && quoted && i + 1 < text.length() && text.charAt(i + 1) == '"') {
                part.append(c);
                i++;
            } else if (c == '"') {
                quoted = !quoted;
            } else if (c == '.' && !quoted) {
                parts.add(part.toString());
                part.setLength(0);
            } else {
                part.append(
                        quoted ? String.valueOf(c) : String.valueOf(c).toLowerCase(Locale.ROOT));
            }
        }
        parts.add(part.toString());
        return parts;
    }

    public Schema schema() {
        return objects.schema();
    }
}
