package io.quorate.sql.catalog;

import io.quorate.sql.type.SqlType;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type that a user made.
public sealed interface TypeDescriptor {
    long oid();

    /// The type of arrays of it.
    long arrayOid();

    String schema();

    String name();

    /// Under another name, perhaps in another schema.
    TypeDescriptor withName(String newSchema, String newName);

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
            return labels.stream()
                    .filter(label -> label.text().equals(text))
                    .findFirst()
                    .orElse(null);
        }

        /// The label that a value stands for.
        public @Nullable Label label(long order) {
            return labels.stream().filter(label -> label.order() == order).findFirst().orElse(null);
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
    }

    /// @param order the value that rows and keys hold: it never changes, and there is room between two
    ///     for more
    record Label(long oid, long order, String text) {
        /// Between two labels of a new type. Types from earlier releases have 2^20.
        public static final long STEP = 1L << 32;
    }

    /// `CREATE TYPE … AS (…)`.
    ///
    /// @param nextNumber of a field, above every one that was ever used
    /// @param relationOid of the type's entry in `pg_class`, by which `pg_attribute` has its fields
    record CompositeType(
            long oid,
            long arrayOid,
            String schema,
            String name,
            List<SqlType.Field> fields,
            int nextNumber,
            long relationOid)
            implements TypeDescriptor {
        public CompositeType {
            fields = List.copyOf(fields);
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
    }

    /// `CREATE DOMAIN`: a type with conditions on its values.
    ///
    /// @param checks over `VALUE`
    record DomainType(
            long oid,
            long arrayOid,
            String schema,
            String name,
            SqlType type,
            boolean notNull,
            @Nullable String defaultSql,
            List<CheckDescriptor> checks)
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
    }
}
