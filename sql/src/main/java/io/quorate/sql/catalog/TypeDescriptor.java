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
            return new EnumType(oid, arrayOid, newSchema, newName, labels);
        }

        public EnumType withLabels(List<Label> newLabels) {
            return new EnumType(oid, arrayOid, schema, name, newLabels);
        }
    }

    /// @param order the value that rows and keys hold: it never changes, and there is room between two
    ///     for more
    record Label(long oid, long order, String text) {
        /// Between two labels of a new type.
        public static final long STEP = 1L << 20;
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
            return new CompositeType(
                    oid, arrayOid, newSchema, newName, fields, nextNumber, relationOid);
        }

        public CompositeType withFields(List<SqlType.Field> newFields, int newNextNumber) {
            return new CompositeType(
                    oid, arrayOid, schema, name, newFields, newNextNumber, relationOid);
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
            return new DomainType(
                    oid, arrayOid, newSchema, newName, type, notNull, defaultSql, checks);
        }

        public DomainType withBase(SqlType base) {
            return new DomainType(oid, arrayOid, schema, name, base, notNull, defaultSql, checks);
        }

        public DomainType withNotNull(boolean newNotNull) {
            return new DomainType(
                    oid, arrayOid, schema, name, type, newNotNull, defaultSql, checks);
        }

        /// @param newDefaultSql null for none
        public DomainType withDefault(@Nullable String newDefaultSql) {
            return new DomainType(
                    oid, arrayOid, schema, name, type, notNull, newDefaultSql, checks);
        }

        public DomainType withChecks(List<CheckDescriptor> newChecks) {
            return new DomainType(
                    oid, arrayOid, schema, name, type, notNull, defaultSql, newChecks);
        }
    }
}
