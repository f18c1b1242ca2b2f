package io.quorate.sql.parse.ast;

import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that define what is neither table nor index nor role.
public sealed interface ObjectStatement extends Statement {
    /// @param columns new names for the first columns; may be empty
    record CreateView(
            boolean orReplace,
            Persistence persistence,
            boolean recursive,
            QualifiedName name,
            List<Name> columns,
            List<Option> options,
            Query query,
            CheckOption checkOption,
            int position)
            implements ObjectStatement {
        public CreateView {
            columns = List.copyOf(columns);
            options = List.copyOf(options);
        }
    }

    enum CheckOption {
        NONE,
        LOCAL,
        CASCADED
    }

    record RefreshMaterializedView(
            boolean concurrently, QualifiedName name, boolean withData, int position)
            implements ObjectStatement {}

    record CreateSequence(
            Persistence persistence,
            boolean ifNotExists,
            QualifiedName name,
            List<Constraint.SequenceOption> options,
            int position)
            implements ObjectStatement {
        public CreateSequence {
            options = List.copyOf(options);
        }
    }

    /// The clauses of a sequence; renaming and the like come as [TableStatement.AlterTable].
    record AlterSequence(
            boolean ifExists,
            QualifiedName name,
            List<Constraint.SequenceOption> options,
            int position)
            implements ObjectStatement {
        public AlterSequence {
            options = List.copyOf(options);
        }
    }

    /// @param name null in `CREATE SCHEMA AUTHORIZATION role`
    /// @param elements the statements that fill it; usually empty
    record CreateSchema(
            boolean ifNotExists,
            @Nullable Name name,
            @Nullable Name authorization,
            List<Statement> elements,
            int position)
            implements ObjectStatement {
        public CreateSchema {
            elements = List.copyOf(elements);
        }
    }

    record CreateDatabase(Name name, List<Option> options, int position)
            implements ObjectStatement {
        public CreateDatabase {
            options = List.copyOf(options);
        }
    }

    /// `ALTER DATABASE name WITH …`; its name and owner change with [AlterObject], its settings with
    /// [RoleStatement.AlterSetting].
    record AlterDatabase(Name name, List<Option> options, int position) implements ObjectStatement {
        public AlterDatabase {
            options = List.copyOf(options);
        }
    }

    record DropDatabase(boolean ifExists, Name name, boolean force, int position)
            implements ObjectStatement {}

    record CreateEnum(QualifiedName name, List<String> labels, int position)
            implements ObjectStatement {
        public CreateEnum {
            labels = List.copyOf(labels);
        }
    }

    record CreateRange(
            QualifiedName name, List<RoutineCommand.DefinitionOption> options, int position)
            implements ObjectStatement {}

    record OnOperators(OperatorCommand command, int position) implements ObjectStatement {}

    /// `CREATE TYPE t AS (a int, b text)`.
    record CreateComposite(
            QualifiedName name, List<TableExpression.ColumnType> attributes, int position)
            implements ObjectStatement {
        public CreateComposite {
            attributes = List.copyOf(attributes);
        }
    }

    /// `ALTER TYPE t ADD ATTRIBUTE …, DROP ATTRIBUTE …`.
    record AlterComposite(QualifiedName name, List<AttributeAction> actions, int position)
            implements ObjectStatement {
        public AlterComposite {
            actions = List.copyOf(actions);
        }
    }

    sealed interface AttributeAction {
        record Add(TableExpression.ColumnType attribute) implements AttributeAction {}

        record Drop(boolean ifExists, Name attribute, boolean cascade) implements AttributeAction {}

        record AlterType(Name attribute, TypeName type) implements AttributeAction {}

        record Rename(Name from, Name to) implements AttributeAction {}
    }

    /// `ALTER TYPE t ADD VALUE 'x' [BEFORE|AFTER 'y']`.
    ///
    /// @param neighbour null to append
    record AddEnumValue(
            QualifiedName type,
            boolean ifNotExists,
            String label,
            @Nullable String neighbour,
            boolean before,
            int position)
            implements ObjectStatement {}

    record RenameEnumValue(QualifiedName type, String from, String to, int position)
            implements ObjectStatement {}

    /// @param constraints NOT NULL, NULL, DEFAULT and CHECK only
    record CreateDomain(
            QualifiedName name,
            TypeName type,
            @Nullable QualifiedName collation,
            List<Constraint> constraints,
            int position)
            implements ObjectStatement, Collated {
        public CreateDomain {
            constraints = List.copyOf(constraints);
        }
    }

    record AlterDomain(QualifiedName name, DomainAction action, int position)
            implements ObjectStatement {}

    sealed interface DomainAction {
        record SetDefault(Expression value) implements DomainAction {}

        record DropDefault() implements DomainAction {}

        record SetNotNull() implements DomainAction {}

        record DropNotNull() implements DomainAction {}

        record AddConstraint(Constraint constraint) implements DomainAction {}

        record DropConstraint(boolean ifExists, Name name, boolean cascade)
                implements DomainAction {}

        record ValidateConstraint(Name name) implements DomainAction {}
    }

    /// `ALTER kind name RENAME TO / OWNER TO / SET SCHEMA`, for kinds without columns.
    record AlterObject(ObjectKind kind, QualifiedName name, AlterAction.Common action, int position)
            implements ObjectStatement {}

    /// `UPDATE pg_constraint SET convalidated = false [WHERE …]`, the only change of a system catalog.
    record InvalidateConstraints(
            TableExpression.TableReference catalog, @Nullable Expression where, int position)
            implements ObjectStatement {}

    /// @param events `insert`, `delete`, `update` or `truncate`
    /// @param columns of `UPDATE OF`
    /// @param timing `before`, `after` or `instead_of`
    /// @param constraint null unless it is a CONSTRAINT TRIGGER
    record CreateTrigger(
            boolean orReplace,
            Name name,
            String timing,
            List<String> events,
            List<Name> columns,
            QualifiedName table,
            @Nullable TriggerConstraint constraint,
            List<Transition> transitions,
            boolean isForEachRow,
            @Nullable Expression when,
            QualifiedName function,
            List<String> arguments,
            int position)
            implements ObjectStatement {}

    record TriggerConstraint(
            @Nullable QualifiedName from, Constraint.Deferral deferral, int position)
            implements Node {}

    /// An element of REFERENCING.
    ///
    /// @param isTable false for ROW
    record Transition(boolean isNew, boolean isTable, Name name, int position) implements Node {}

    record RenameTrigger(Name name, QualifiedName table, Name newName, int position)
            implements ObjectStatement {}

    /// @param command `all`, `select`, `insert`, `update` or `delete`
    record CreatePolicy(
            Name name,
            QualifiedName table,
            boolean isPermissive,
            String command,
            PolicyClauses clauses,
            int position)
            implements ObjectStatement {}

    record AlterPolicy(Name name, QualifiedName table, PolicyClauses clauses, int position)
            implements ObjectStatement {}

    record RenamePolicy(Name name, QualifiedName table, Name newName, int position)
            implements ObjectStatement {}

    /// TO, USING and WITH CHECK; empty or null where they are not written.
    record PolicyClauses(
            List<Name> roles, @Nullable Expression using, @Nullable Expression check, int position)
            implements Node {}

    record CreatePublication(
            Name name,
            boolean isForAllTables,
            PublishedObjects objects,
            List<Option> options,
            int position)
            implements ObjectStatement {}

    /// ADD, SET or DROP of tables and schemas, or SET of options.
    ///
    /// @param verb `add`, `set` or `drop`
    /// @param options empty unless `objects` is
    record AlterPublication(
            Name name, String verb, PublishedObjects objects, List<Option> options, int position)
            implements ObjectStatement {}

    /// CREATE SUBSCRIPTION, and the forms of ALTER SUBSCRIPTION that other objects lack.
    ///
    /// @param connection empty unless the verb takes one, as `publications`
    record OnSubscription(
            Verb verb,
            Name name,
            String connection,
            List<Name> publications,
            List<Option> options,
            int position)
            implements ObjectStatement {
        public enum Verb {
            CREATE,
            ENABLE,
            DISABLE,
            CONNECTION,
            SET,
            SKIP,
            REFRESH,
            SET_PUBLICATION,
            ADD_PUBLICATION,
            DROP_PUBLICATION
        }

        /// Leaves out the connection string, which may have a password.
        @Override
        public String toString() {
            return verb + " " + name;
        }
    }

    /// @param hasCurrentSchema whether CURRENT_SCHEMA is among the schemas
    record PublishedObjects(
            List<PublishedTable> tables, List<Name> schemas, boolean hasCurrentSchema, int position)
            implements Node {}

    /// @param columns empty for all
    record PublishedTable(
            TableExpression.TableReference table,
            List<Name> columns,
            @Nullable Expression where,
            int position)
            implements Node {}

    /// DROP of everything that is named by a name alone, or, for a trigger, rule or policy, by a
    /// name and its table, which then comes first in the qualified name.
    record Drop(
            ObjectKind kind,
            boolean concurrently,
            boolean ifExists,
            List<QualifiedName> names,
            boolean cascade,
            int position)
            implements ObjectStatement {
        public Drop {
            names = List.copyOf(names);
        }
    }

    /// @param name for a constraint, the table's name followed by the constraint's
    /// @param comment null for IS NULL, which takes the comment away
    record CommentOn(ObjectKind kind, QualifiedName name, @Nullable String comment, int position)
            implements ObjectStatement {}

    record Truncate(
            List<TableExpression.TableReference> tables,
            boolean restartIdentity,
            boolean cascade,
            int position)
            implements ObjectStatement {
        public Truncate {
            tables = List.copyOf(tables);
        }
    }

    /// @param source the configuration to copy, or else the parser
    record CreateSearchConfiguration(
            QualifiedName name, boolean isCopy, QualifiedName source, int position)
            implements ObjectStatement {}

    /// `ALTER TEXT SEARCH CONFIGURATION … MAPPING`.
    ///
    /// @param tokenTypes empty for a REPLACE in all of them
    /// @param dictionaries for REPLACE the old one and the new one
    record AlterSearchMapping(
            QualifiedName name,
            MappingChange change,
            List<Name> tokenTypes,
            List<QualifiedName> dictionaries,
            int position)
            implements ObjectStatement {
        public AlterSearchMapping {
            tokenTypes = List.copyOf(tokenTypes);
            dictionaries = List.copyOf(dictionaries);
        }
    }

    enum MappingChange {
        ADD,
        ALTER,
        REPLACE,
        DROP,
        DROP_IF_EXISTS
    }

    /// CREATE of a [generic][ObjectKind#isGeneric] kind.
    ///
    /// @param from the collation that is copied in place of options; null for every other kind
    record CreateObject(
            ObjectKind kind,
            boolean ifNotExists,
            QualifiedName name,
            List<Option> options,
            @Nullable QualifiedName from,
            int position)
            implements ObjectStatement {}

    /// `ALTER COLLATION name REFRESH VERSION`.
    record RefreshCollation(QualifiedName name, int position) implements ObjectStatement {}

    record OnRoutines(RoutineCommand command, int position) implements ObjectStatement {}

    /// A statement that only tunes PostgreSQL's planner or files: CLUSTER, and those on extended statistics and on the
    /// tablespace of many tables.
    ///
    /// @param command its tag
    /// @param keys expressions over `table`
    /// @param index one of `table`
    record Tuning(
            String command,
            @Nullable QualifiedName table,
            List<Expression> keys,
            @Nullable Name index,
            int position)
            implements ObjectStatement {
        public Tuning {
            keys = List.copyOf(keys);
        }

        public Tuning(String command, int position) {
            this(command, null, List.of(), null, position);
        }
    }

    /// `ALTER EXTENSION name UPDATE [TO version]`.
    record UpdateExtension(Name name, @Nullable String version, int position)
            implements ObjectStatement {}

    /// `ADMIN REGISTER EXTENSION name ('file' = 'text', …)`, or without files `ADMIN UNREGISTER EXTENSION name`.
    record RegisterExtension(Name name, List<Option> files, int position)
            implements ObjectStatement {
        public RegisterExtension {
            files = List.copyOf(files);
        }
    }

    /// `CREATE EXTENSION [IF NOT EXISTS] name …`.
    record CreateExtension(boolean ifNotExists, Name name, List<Option> options, int position)
            implements ObjectStatement {
        public CreateExtension {
            options = List.copyOf(options);
        }
    }
}
