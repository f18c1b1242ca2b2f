package io.quorate.sql.ddl.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.TypeDescriptor.EnumType;
import io.quorate.sql.catalog.TypeDescriptor.Label;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// CREATE TYPE … AS ENUM, ALTER TYPE and CREATE DOMAIN.
public final class UserTypes {
    private static final int LABEL_BYTES_MAX = 63;

    private UserTypes() {}

    public static void createEnum(ObjectStatement.CreateEnum statement, CatalogSession session) {
        String schemaName = ObjectNames.creationSchema(statement.name(), session);
        SchemaTransaction changes = session.changes();
        String name = free(statement.name(), schemaName, changes.known());
        Set<String> texts = new TreeSet<>();
        List<Label> labels = new ArrayList<>();
        for (String text : statement.labels()) {
            checkLabel(text);
            if (!texts.add(text)) {
                throw new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint"
                                + " \"pg_enum_typid_label_index\"");
            }
            labels.add(new Label(session.newId(), (labels.size() + 1) * Label.STEP, text));
        }
        long arrayOid = session.newId();
        changes.put(new EnumType(session.newId(), arrayOid, schemaName, name, labels));
    }

    public static void createComposite(
            ObjectStatement.CreateComposite statement, CatalogSession session) {
        String schemaName = ObjectNames.creationSchema(statement.name(), session);
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        String name = free(statement.name(), schemaName, schema);
        List<SqlType.Field> fields = new ArrayList<>();
        List<TypeDescriptor.FieldDomain> domains = new ArrayList<>();
        List<TypeDescriptor.FieldCollation> collations = new ArrayList<>();
        for (TableExpression.ColumnType attribute : statement.attributes()) {
            String fieldName = attribute.name().text();
            if (fields.stream().anyMatch(field -> field.name().equals(fieldName))) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_COLUMN,
                        "column \"" + fieldName + "\" specified more than once");
            }
            long domain = nestedDomain(attribute.type(), session);
            if (domain != 0) {
                domains.add(new TypeDescriptor.FieldDomain(fields.size() + 1, domain));
            }
            SqlType type = TypeResolver.resolve(attribute.type(), schema, session.searchPath());
            Collation collation = ColumnCollations.named(attribute.collation(), type, session);
            if (collation != null) {
                collations.add(new TypeDescriptor.FieldCollation(fields.size() + 1, collation));
            }
            fields.add(new SqlType.Field(fields.size() + 1, fieldName, type));
        }
        if (fields.isEmpty()) {
            throw DdlErrors.unsupported("a type without attributes", statement.position());
        }
        long arrayOid = session.newId();
        long oid = session.newId();
        changes.put(
                new TypeDescriptor.CompositeType(
                        oid,
                        arrayOid,
                        schemaName,
                        name,
                        fields,
                        fields.size() + 1,
                        session.newId(),
                        domains,
                        collations));
    }

    /// The declared oid of an attribute, or of what a domain is over.
    public static long nestedDomain(TypeName written, CatalogSession session) {
        return TypeResolver.declaredOid(written, session.changes().known(), session.searchPath());
    }

    public static String free(QualifiedName name, String schemaName, Schema schema) {
        if (schema.findType(schemaName, name.last(), List.of()) != null
                || schema.find(schemaName, name.last(), List.of()) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "type \"" + name.last() + "\" already exists");
        }
        return name.last();
    }

    private static void checkLabel(String text) {
        if (text.getBytes(java.nio.charset.StandardCharsets.UTF_8).length > LABEL_BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.INVALID_NAME, "invalid enum label \"" + text + "\"")
                    .withDetail("Labels must be 63 bytes or less.");
        }
    }

    public static void addValue(ObjectStatement.AddEnumValue statement, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        EnumType type = enumType(statement.type(), changes.known(), session);
        String text = statement.label();
        checkLabel(text);
        if (type.label(text) != null) {
            String message = "enum label \"" + text + "\" already exists";
            if (!statement.ifNotExists()) {
                throw new QuorateException(ErrorCode.DUPLICATE_OBJECT, message);
            }
            session.notice("42710", message + ", skipping");
            // This locks the type, whose label another transaction may be renaming.
            changes.put(type);
            return;
        }
        List<Label> labels = new ArrayList<>(type.labels());
        labels.add(new Label(session.newId(), place(statement, type), text));
        changes.put(type.withLabels(labels));
    }

    /// The value of a new label, between those of its neighbours.
    private static long place(ObjectStatement.AddEnumValue statement, EnumType type) {
        List<Label> labels = type.labels();
        String neighbour = statement.neighbour();
        int after = labels.size();
        if (neighbour != null) {
            after = labels.indexOf(labelOf(type, neighbour)) + (statement.before() ? 0 : 1);
        }
        if (after == labels.size()) {
            return labels.isEmpty() ? Label.STEP : labels.getLast().order() + Label.STEP;
        }
        long above = labels.get(after).order();
        if (after == 0) {
            return above - Label.STEP;
        }
        long below = labels.get(after - 1).order();
        if (above - below < 2) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "there is no room for another label at this place of type "
                                    + type.name())
                    .withHint("Make a new type with all labels and change the columns to it.");
        }
        // Halving the gap would exhaust it after 32 labels added in a row. The nth of such a run
        // takes 1/n² of it,
        // so that half is left however long the run gets.
        List<Label> lower = labels.subList(0, after).reversed();
        List<Label> upper = labels.subList(after, labels.size());
        boolean ascends = lower.getFirst().oid() > upper.getFirst().oid();
        long run =
                ascends ? runLength(lower, upper.getFirst()) : runLength(upper, lower.getFirst());
        long step = Math.max(1, (above - below) / Math.max(2, run * run));
        return ascends ? below + step : above - step;
    }

    /// How many labels were added one after the other towards a gap, since the one across it.
    ///
    /// @param side the labels on one side, nearest first
    private static int runLength(List<Label> side, Label across) {
        int length = 1;
        while (length < side.size()
                && side.get(length).oid() > across.oid()
                && side.get(length).oid() < side.get(length - 1).oid()) {
            length++;
        }
        return length;
    }

    private static Label labelOf(EnumType type, String text) {
        Label label = type.label(text);
        if (label == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "\"" + text + "\" is not an existing enum label");
        }
        return label;
    }

    public static void renameValue(
            ObjectStatement.RenameEnumValue statement, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        EnumType type = enumType(statement.type(), changes.known(), session);
        checkLabel(statement.to());
        Label label = labelOf(type, statement.from());
        if (type.label(statement.to()) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT,
                    "enum label \"" + statement.to() + "\" already exists");
        }
        List<Label> labels = new ArrayList<>(type.labels());
        labels.set(labels.indexOf(label), new Label(label.oid(), label.order(), statement.to()));
        changes.put(type.withLabels(labels));
    }

    private static EnumType enumType(QualifiedName name, Schema schema, CatalogSession session) {
        TypeDescriptor found = find(name, schema, session);
        if (found == null) {
            throw missing(name);
        }
        if (!(found instanceof EnumType type)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not an enum");
        }
        return type;
    }

    public static @Nullable TypeDescriptor find(
            QualifiedName name, Schema schema, CatalogSession session) {
        TypeDescriptor type =
                schema.findType(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (type instanceof TypeDescriptor.ExtensionType provided) {
            throw provided.unchangeable();
        }
        return type;
    }

    public static QuorateException missing(QualifiedName name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "type \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    public static void createDomain(
            ObjectStatement.CreateDomain statement, CatalogSession session) {
        String schemaName = ObjectNames.creationSchema(statement.name(), session);
        SchemaTransaction changes = session.changes();
        Schema schema = changes.known();
        String name = free(statement.name(), schemaName, schema);
        long over = nestedDomain(statement.type(), session);
        SqlType base = TypeResolver.resolve(statement.type(), schema, session.searchPath());
        refuseContradictions(statement.constraints());
        boolean notNull = false;
        DomainType below = schema.domain(over);
        String defaultSql = below == null ? null : below.defaultSql();
        List<CheckDescriptor> checks = new ArrayList<>();
        for (Constraint constraint : statement.constraints()) {
            switch (constraint) {
                case Constraint.NotNull written -> {
                    notNull = true;
                    if (written.name() != null && schema.has(Difference.NAMED_NOT_NULL)) {
                        session.notice(
                                "01000", "the name of a domain's NOT NULL constraint is not kept");
                    }
                }
                case Constraint.Null _ -> notNull = false;
                case Constraint.Default value ->
                        defaultSql = session.definitions().defaultValue(value.value(), name, base);
                case Constraint.Check check when check.noInherit() ->
                        throw new QuorateException(
                                ErrorCode.INVALID_OBJECT_DEFINITION,
                                "check constraints for domains cannot be marked NO INHERIT");
                case Constraint.Check check when !check.notEnforced() -> {
                    String sql = session.definitions().domainCheck(check.condition(), base);
                    checks.add(
                            new CheckDescriptor(
                                    session.newId(), checkName(check.name(), name, checks), sql));
                }
                default ->
                        throw DdlErrors.unsupported(
                                "this constraint on a domain", constraint.position());
            }
        }
        long arrayOid = session.newId();
        changes.put(
                new DomainType(
                        session.newId(),
                        arrayOid,
                        schemaName,
                        name,
                        base,
                        notNull,
                        defaultSql,
                        checks,
                        over,
                        ColumnCollations.of(
                                statement.collation(),
                                base,
                                TypeResolver.made(statement.type(), schema, session.searchPath()),
                                session)));
    }

    private static void refuseContradictions(List<Constraint> clauses) {
        if (clauses.stream().anyMatch(Constraint.Null.class::isInstance)
                && clauses.stream().anyMatch(Constraint.NotNull.class::isInstance)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "conflicting NULL/NOT NULL constraints");
        }
        if (clauses.stream().filter(Constraint.Default.class::isInstance).count() > 1) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, "multiple default expressions");
        }
    }

    /// Returns the name of a domain's new check. Throws 42710 if the written one is taken.
    public static String checkName(
            @Nullable Name written, String domain, List<CheckDescriptor> checks) {
        if (written != null) {
            if (checks.stream().anyMatch(check -> check.name().equals(written.text()))) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "constraint \"%s\" for domain \"%s\" already exists"
                                .formatted(written.text(), domain));
            }
            return written.text();
        }
        for (int number = 0; ; number++) {
            String name = domain + "_check" + (number == 0 ? "" : number);
            if (checks.stream().noneMatch(check -> check.name().equals(name))) {
                return name;
            }
        }
    }
}
