package io.quorate.sql.catalog;

import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type that a user made.
public sealed interface TypeDescriptor extends CatalogObject.InSchema {

    /// The type of arrays of it.
    long arrayOid();

    @Override
    TypeDescriptor withName(String newSchema, String newName);

    @Override
    TypeDescriptor renumbered(IdMap ids);

    /// What expressions of the type are: for a domain its base type.
    SqlType type();

    /// `CREATE TYPE … AS ENUM`.
    ///
    /// @param labels in their order
    record EnumType(long oid, long arrayOid, String schema, String name, List<Label> labels)
            implements TypeDescriptor {
        public EnumType {
            labels = labels.stream().sorted(Comparator.comparingLong(Label::order)).toList();
        }

        @Override
        public SqlType type() {
            return SqlType.enumOf((int) oid, name, (int) arrayOid);
        }

        public @Nullable Label label(String text) {
            for (Label label : labels) {
                if (label.text().equals(text)) {
                    return label;
                }
            }
            return null;
        }

        /// The label that a value stands for.
        public @Nullable Label label(long order) {
            for (Label label : labels) {
                if (label.order() == order) {
                    return label;
                }
            }
            return null;
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            return RecordCopy.of(this)
                    .set(EnumType::schema)
                    .to(newSchema)
                    .set(EnumType::name)
                    .to(newName)
                    .build();
        }

        public EnumType withLabels(List<Label> newLabels) {
            return RecordCopy.of(this).set(EnumType::labels).to(newLabels).build();
        }

        @Override
        public EnumType renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(EnumType::oid, ids::id)
                    .map(EnumType::arrayOid, ids::id)
                    .mapEach(
                            EnumType::labels,
                            each -> new Label(ids.id(each.oid), each.order, each.text))
                    .build();
        }
    }

    /// @param order the value that rows and keys hold: it never changes, and there is room between two
    ///     for more
    record Label(long oid, @Fixed long order, String text) {
        /// Between two labels of a new type. Types from earlier releases have 2^20.
        public static final long STEP = 1L << 32;
    }

    /// `CREATE TYPE … AS (…)`.
    ///
    /// @param nextNumber of a field, above every one that was ever used
    /// @param relationOid of the type's entry in `pg_class`, by which `pg_attribute` has its fields
    /// @param domains of those fields that have one
    /// @param collations of those fields that have a COLLATE clause
    record CompositeType(
            long oid,
            long arrayOid,
            String schema,
            String name,
            List<SqlType.Field> fields,
            int nextNumber,
            long relationOid,
            List<FieldDomain> domains,
            List<FieldCollation> collations)
            implements TypeDescriptor {
        public CompositeType {
            fields = List.copyOf(fields);
            domains = List.copyOf(domains);
            collations = List.copyOf(collations);
        }

        public CompositeType(
                long oid,
                long arrayOid,
                String schema,
                String name,
                List<SqlType.Field> fields,
                int nextNumber,
                long relationOid,
                List<FieldDomain> domains) {
            this(oid, arrayOid, schema, name, fields, nextNumber, relationOid, domains, List.of());
        }

        /// The own collation of the field with this number, or its domain's; null for the default.
        public @Nullable Collation collationOf(int number, Schema catalog) {
            for (FieldCollation each : collations) {
                if (each.number() == number) {
                    return each.collation().isDefault() ? null : each.collation();
                }
            }
            return DeclaredDomains.collationOf(domainOf(number), catalog);
        }

        /// @param collation null for that of the field's type
        public CompositeType withCollation(int number, @Nullable Collation collation) {
            List<FieldCollation> changed = new ArrayList<>(collations);
            changed.removeIf(each -> each.number() == number);
            if (collation != null) {
                changed.add(new FieldCollation(number, collation));
            }
            return RecordCopy.of(this)
                    .set(CompositeType::collations)
                    .to(List.copyOf(changed))
                    .build();
        }

        /// The [declared oid][DeclaredDomains] of the field with this number.
        public long domainOf(int number) {
            for (FieldDomain each : domains) {
                if (each.number() == number) {
                    return each.domain();
                }
            }
            return 0;
        }

        /// @param domain 0 for none
        public CompositeType withDomain(int number, long domain) {
            List<FieldDomain> changed = new ArrayList<>(domains);
            changed.removeIf(each -> each.number() == number);
            if (domain != 0) {
                changed.add(new FieldDomain(number, domain));
            }
            return RecordCopy.of(this).set(CompositeType::domains).to(List.copyOf(changed)).build();
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            return RecordCopy.of(this)
                    .set(CompositeType::schema)
                    .to(newSchema)
                    .set(CompositeType::name)
                    .to(newName)
                    .build();
        }

        public CompositeType withoutField(int number) {
            return withDomain(number, 0)
                    .withCollation(number, null)
                    .withFields(
                            fields.stream().filter(field -> field.number() != number).toList(),
                            nextNumber);
        }

        public CompositeType withFields(List<SqlType.Field> newFields, int newNextNumber) {
            return RecordCopy.of(this)
                    .set(CompositeType::fields)
                    .to(newFields)
                    .set(CompositeType::nextNumber)
                    .to(newNextNumber)
                    .build();
        }

        @Override
        public SqlType type() {
            return SqlType.compositeOf((int) oid, name, (int) arrayOid, fields);
        }

        @Override
        public CompositeType renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(CompositeType::oid, ids::id)
                    .map(CompositeType::arrayOid, ids::id)
                    .mapEach(CompositeType::fields, ids::field)
                    .map(CompositeType::relationOid, ids::id)
                    .mapEach(
                            CompositeType::domains,
                            each -> new FieldDomain(each.number, ids.id(each.domain)))
                    .mapEach(
                            CompositeType::collations,
                            each -> new FieldCollation(each.number, ids.collation(each.collation)))
                    .build();
        }
    }

    record FieldDomain(int number, long domain) {}

    record FieldCollation(int number, Collation collation) {}

    /// `CREATE DOMAIN`: a type with conditions on its values.
    ///
    /// @param checks over `VALUE`
    /// @param domain the [declared oid][DeclaredDomains] of the type that it is over; `type` is the base type of them all
    /// @param collation its own or that of the domain below; null for the default
    record DomainType(
            long oid,
            long arrayOid,
            String schema,
            String name,
            SqlType type,
            boolean notNull,
            @Nullable String defaultSql,
            List<CheckDescriptor> checks,
            long domain,
            @Nullable Collation collation)
            implements TypeDescriptor {

        public DomainType {
            checks = List.copyOf(checks);
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            return RecordCopy.of(this)
                    .set(DomainType::schema)
                    .to(newSchema)
                    .set(DomainType::name)
                    .to(newName)
                    .build();
        }

        /// That of `VALUE` in its checks: as in PostgreSQL, not its own but that of the type that it is over.
        public @Nullable Collation collationOfValue(Schema catalog) {
            return DeclaredDomains.collationOf(domain, catalog);
        }

        /// This domain and those that it is over, innermost first.
        public List<DomainType> chain(Schema catalog) {
            List<DomainType> chain = new ArrayList<>();
            for (DomainType each = this; each != null; each = catalog.domain(each.domain())) {
                chain.add(each);
            }
            return chain.reversed();
        }

        public DomainType withBase(SqlType base) {
            return RecordCopy.of(this).set(DomainType::type).to(base).build();
        }

        public DomainType withNotNull(boolean newNotNull) {
            return RecordCopy.of(this).set(DomainType::notNull).to(newNotNull).build();
        }

        /// @param newDefaultSql null for none
        public DomainType withDefault(@Nullable String newDefaultSql) {
            return RecordCopy.of(this).set(DomainType::defaultSql).to(newDefaultSql).build();
        }

        public DomainType withChecks(List<CheckDescriptor> newChecks) {
            return RecordCopy.of(this).set(DomainType::checks).to(newChecks).build();
        }

        @Override
        public DomainType renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(DomainType::oid, ids::id)
                    .map(DomainType::arrayOid, ids::id)
                    .map(DomainType::type, ids::type)
                    .map(DomainType::defaultSql, ids::expression)
                    .mapEach(DomainType::checks, each -> each.renumbered(ids))
                    .map(DomainType::domain, ids::id)
                    .map(DomainType::collation, ids::collation)
                    .build();
        }
    }

    /// `CREATE TYPE … AS RANGE`. Its multirange type and its constructors are objects that depend on it internally.
    ///
    /// @param collation the oid of a collation that sorts by code point; 0 if the subtype has none
    /// @param difference the function of `subtype_diff`, or 0. Only the catalog shows it
    record RangeType(
            long oid,
            long arrayOid,
            String schema,
            String name,
            SqlType subtype,
            long multirangeOid,
            long collation,
            long difference)
            implements TypeDescriptor {
        @Override
        public SqlType type() {
            return RangeTypes.range((int) oid, name, (int) arrayOid, subtype);
        }

        public RangeType withSubtype(SqlType newSubtype) {
            return RecordCopy.of(this).set(RangeType::subtype).to(newSubtype).build();
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            return RecordCopy.of(this)
                    .set(RangeType::schema)
                    .to(newSchema)
                    .set(RangeType::name)
                    .to(newName)
                    .build();
        }

        @Override
        public RangeType renumbered(IdMap ids) {
            return new RangeType(
                    ids.id(oid),
                    ids.id(arrayOid),
                    schema,
                    name,
                    ids.type(subtype),
                    ids.id(multirangeOid),
                    ids.id(collation),
                    ids.id(difference));
        }
    }

    /// The multirange type of a [RangeType].
    record MultirangeType(long oid, long arrayOid, String schema, String name, SqlType range)
            implements TypeDescriptor {
        @Override
        public SqlType type() {
            return RangeTypes.multirange((int) oid, name, (int) arrayOid, range);
        }

        public MultirangeType withRange(SqlType newRange) {
            return new MultirangeType(oid, arrayOid, schema, name, newRange);
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            return new MultirangeType(oid, arrayOid, newSchema, newName, range);
        }

        @Override
        public MultirangeType renumbered(IdMap ids) {
            return new MultirangeType(ids.id(oid), ids.id(arrayOid), schema, name, ids.type(range));
        }
    }

    /// The type that an installed extension provides. It is not stored: [Schema] derives it from the extension.
    record ExtensionType(SqlType type, String schema, DatabaseDescriptor.Extension extension)
            implements TypeDescriptor {
        @Override
        public long oid() {
            return type.oid();
        }

        @Override
        public long arrayOid() {
            return type.arrayOid();
        }

        @Override
        public String name() {
            return type.name();
        }

        @Override
        public TypeDescriptor withName(String newSchema, String newName) {
            throw unchangeable();
        }

        public QuorateException unchangeable() {
            return new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "type %s belongs to extension %s and cannot be changed"
                            .formatted(name(), extension.name()));
        }

        @Override
        public ExtensionType renumbered(IdMap ids) {
            return new ExtensionType(type, schema, extension.renumbered(ids));
        }
    }
}
