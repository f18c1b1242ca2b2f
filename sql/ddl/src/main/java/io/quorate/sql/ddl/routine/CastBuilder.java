package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Checks CREATE CAST, and makes its descriptor.
record CastBuilder(RoutineSession session, UsedObjects used) {
    /// The kinds whose binary form in PostgreSQL is their text.
    private static final Set<TypeKind> TEXTUAL =
            Set.of(
                    TypeKind.TEXT,
                    TypeKind.VARCHAR,
                    TypeKind.BPCHAR,
                    TypeKind.CITEXT,
                    TypeKind.JSON);

    CastDescriptor build(OperatorCommand.CreateCast create) {
        long source = type(create.cast().types().getFirst(), "source");
        long target = type(create.cast().types().getLast(), "target");
        requireOwner(source, target);
        if (isDomain(source) || isDomain(target)) {
            session.warn(
                    "42809",
                    "cast will be ignored because the %s data type is a domain"
                            .formatted(isDomain(source) ? "source" : "target"));
        } else if (DeclaredDomains.oidOf(source, used.schema()) != 0
                || DeclaredDomains.oidOf(target, used.schema()) != 0) {
            throw DdlErrors.unsupported("a cast of an array of a domain", 0);
        }
        long function = create.function() == null ? 0 : function(create.function(), source, target);
        boolean isBinary = function == 0 && !create.isInOut();
        if (isBinary) {
            requireBinaryCompatible(source, target);
        }
        if (source == target) {
            throw invalid("source data type and target data type are the same");
        }
        if (isBuiltIn(source, target) || used.schema().findCast(source, target) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, describe(source, target) + " already exists");
        }
        return new CastDescriptor(
                session.newId(),
                source,
                target,
                function,
                isBinary,
                CastContext.valueOf(create.context().toUpperCase(Locale.ROOT)));
    }

    /// A cast belongs to the owners of both its types.
    void requireOwner(long source, long target) {
        if (!owns(source) && !owns(target)) {
            throw Principal.refusal(
                    "must be owner of type %s or type %s"
                            .formatted(used.format(source), used.format(target)));
        }
    }

    boolean isBuiltIn(long source, long target) {
        return (used.schema().type(source) instanceof TypeDescriptor.RangeType range
                        && range.multirangeOid() == target)
                || Casts.all().stream()
                        .anyMatch(each ->
                                each.source().oid() == source && each.target().oid() == target);
    }

    String describe(long source, long target) {
        return "cast from type %s to type %s".formatted(used.format(source), used.format(target));
    }

    private boolean owns(long type) {
        CatalogObject holder = used.schema().holderOf(type);
        return holder == null
                ? session.principal().isSuperuser()
                : session.principal().owns(Securable.of(holder, used.schema()));
    }

    private long type(TypeName name, String side) {
        long oid = used.type(name);
        if (typeOf(oid).category() == TypeCategory.PSEUDO
                || typeOf(oid).kind() == TypeKind.UNKNOWN) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "%s data type %s is a pseudo-type".formatted(side, used.format(oid)));
        }
        return oid;
    }

    private long function(RoutineCommand.Signature signature, long source, long target) {
        List<Long> inputs =
                signature.parameters() == null
                        ? used.lookup().require(ObjectKind.FUNCTION, signature).inputTypes()
                        : used.lookup().inputs(signature.parameters());
        UsedObjects.UsedFunction function = used.function(signature.name(), inputs);
        if (inputs.isEmpty() || inputs.size() > 3) {
            throw invalid("cast function must take one to three arguments");
        }
        if (!isBinaryCoercible(source, inputs.getFirst())) {
            throw invalid(
                    "argument of cast function must match or be binary-coercible from source data type");
        }
        if (inputs.size() > 1 && inputs.get(1) != SqlType.INT4.oid()) {
            throw invalid("second argument of cast function must be type integer");
        }
        if (inputs.size() > 2 && inputs.get(2) != SqlType.BOOL.oid()) {
            throw invalid("third argument of cast function must be type boolean");
        }
        if (!isBinaryCoercible(function.result(), target)) {
            throw invalid(
                    "return data type of cast function must match or be binary-coercible to target data type");
        }
        if (function.returnsSet()) {
            throw invalid("cast function must not return a set");
        }
        return function.oid();
    }

    private boolean isBinaryCoercible(long from, long to) {
        return from == to || (!isDomain(to) && Casts.isBinaryCoercible(typeOf(from), typeOf(to)));
    }

    private void requireBinaryCompatible(long source, long target) {
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal("must be superuser to create a cast WITHOUT FUNCTION");
        }
        if (typeOf(source).lengthBytes() != typeOf(target).lengthBytes()) {
            throw invalid("source and target data types are not physically compatible");
        }
        if (isDomain(source) || isDomain(target)) {
            throw invalid("domain data types must not be marked binary-compatible");
        }
        if (!TEXTUAL.contains(typeOf(source).kind()) || !TEXTUAL.contains(typeOf(target).kind())) {
            throw DdlErrors.unsupported(
                            "a cast WITHOUT FUNCTION between types that are not stored as text", 0)
                    .withHint("Use WITH INOUT or WITH FUNCTION.");
        }
    }

    private boolean isDomain(long oid) {
        return used.schema().domain(oid) != null;
    }

    private SqlType typeOf(long oid) {
        return RoutineTypes.of(oid, used.schema());
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
