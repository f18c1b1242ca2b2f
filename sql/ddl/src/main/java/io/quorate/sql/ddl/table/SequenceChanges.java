package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Constraint.SequenceOption;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// CREATE and ALTER SEQUENCE, and what other statements change in sequences. All of it is transactional: a restart
/// gives the sequence a new counter, which other sessions use once the change is committed.
public final class SequenceChanges {

    private final DdlSession session;

    public SequenceChanges(DdlSession session) {

        this.session = session;
    }

    public void create(ObjectStatement.CreateSequence statement) {
        String schemaName =
                ObjectNames.creationSchema(statement.name(), statement.persistence(), session);
        String name = statement.name().last();
        if (!ObjectNames.isFree(schemaName, name, statement.ifNotExists(), session)) {
            return;
        }
        SequenceDescriptor sequence =
                SequenceBuilder.build(
                                session.newId(),
                                schemaName,
                                name,
                                SqlType.INT8,
                                statement.options(),
                                0,
                                0)
                        .withUnlogged(
                                UnloggedRelations.ofNew(
                                        statement.persistence(), schemaName, session));
        session.changes().put(withOwner(sequence, statement.options()));
    }

    public void alter(ObjectStatement.AlterSequence statement) {
        QualifiedName name = statement.name();
        SequenceDescriptor sequence = Relations.findSequence(name, session);
        if (sequence != null) {
            alter(sequence, statement.options());
        } else if (Relations.find(name, session) != null
                || Relations.findIndex(name, session) != null) {
            throw DdlErrors.notA(ObjectKind.SEQUENCE, name.last());
        } else if (statement.ifExists()) {
            session.notice("00000", "relation \"" + name.last() + "\" does not exist, skipping");
        } else {
            throw DdlErrors.noRelation(name);
        }
    }

    public void alter(SequenceDescriptor old, List<SequenceOption> options) {
        session.changes().locks().lockSequences(List.of(old.oid()));
        SequenceDescriptor sequence = SequenceBuilder.withOptions(old, options, false);
        Long first = SequenceBuilder.restartValue(options, sequence);
        if (first != null) {
            sequence = restarted(sequence, first);
        } else if (sequence.minimum() > old.minimum() || sequence.maximum() < old.maximum()) {
            SequenceBuilder.requireInBounds("RESTART", session.positionOf(old).value(), sequence);
        }
        session.changes().put(withOwner(sequence, options));
    }

    /// Returns the sequences that a column owns.
    public static List<SequenceDescriptor> ownedBy(
            ColumnDescriptor column, TableDescriptor table, Schema schema) {
        return schema.sequencesOf(table.oid()).stream()
                .filter(each -> each.ownerColumn() == column.id())
                .toList();
    }

    /// TRUNCATE … RESTART IDENTITY.
    public void restartOwnedBy(TableDescriptor table) {
        for (SequenceDescriptor sequence : session.changes().known().sequencesOf(table.oid())) {
            session.changes().put(restarted(sequence, sequence.start()));
        }
    }

    private SequenceDescriptor restarted(SequenceDescriptor sequence, long first) {
        return sequence.withRestart(new SequenceDescriptor.Restart(session.newId(), first));
    }

    /// Applies OWNED BY, for CREATE and ALTER SEQUENCE.
    private SequenceDescriptor withOwner(
            SequenceDescriptor sequence, List<SequenceOption> options) {
        for (SequenceOption option : options) {
            if (option instanceof SequenceOption.SequenceName) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "invalid sequence option SEQUENCE NAME")
                        .withPosition(option.position());
            }
            if (option instanceof SequenceOption.OwnedBy owned) {
                refuseIdentity(sequence);
                return owned.column() == null
                        ? sequence.withOwner(0, 0)
                        : ownedBy(sequence, owned.column());
            }
        }
        return sequence;
    }

    private SequenceDescriptor ownedBy(SequenceDescriptor sequence, QualifiedName column) {
        if (column.qualifier().isEmpty()) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, "invalid OWNED BY option")
                    .withHint("Specify OWNED BY table.column or OWNED BY NONE.");
        }
        QualifiedName name = new QualifiedName(column.qualifier(), column.position());
        TableDescriptor table = Relations.requireTable(name, session);
        if (!table.schema().equals(sequence.schema())) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "sequence must be in same schema as table it is linked to");
        }
        return sequence.withOwner(table.oid(), ColumnChanges.columnOf(table, column.last()).id());
    }

    private void refuseIdentity(SequenceDescriptor sequence) {
        TableDescriptor owner = session.changes().known().table(sequence.ownerTable());
        if (owner != null && sequence.isIdentityOf(owner)) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot change ownership of identity sequence")
                    .withDetail(
                            "Sequence \""
                                    + sequence.name()
                                    + "\" is linked to table \""
                                    + owner.name()
                                    + "\".");
        }
    }
}
