package io.quorate.sql.catalog;

import static io.quorate.sql.catalog.References.address;
import static io.quorate.sql.catalog.References.relation;

import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.catalog.reference.Reference.Type;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;

/// The part of [References] for a table with its columns, indexes, constraints and policies.
record TableReferences(TableDescriptor table, References out) {
    void addAll() {
        CommentTarget self = table.address();
        Inheritance inheritance = table.inheritance();
        out.ofRowType(table.oid());
        for (long parent : inheritance.parents()) {
            out.add(
                    self,
                    relation(parent, 0),
                    inheritance.isPartition() ? Type.AUTOMATIC : Type.NORMAL);
        }
        for (String key : table.partitionKeys()) {
            out.onExpression(self, key);
            out.add(self, new Reference.Columns(key, false), Type.INTERNAL);
        }
        if (table.query() != null) {
            out.ofRule(table.oid(), table.query().definition());
        }
        table.visibleColumns().forEach(this::addColumn);
        (table.hasHiddenRowId() ? table.secondary() : table.indexes()).forEach(this::addIndex);
        table.checks().forEach(this::addCheck);
        table.notNulls().forEach(this::addNotNull);
        table.foreignKeys().forEach(this::addForeignKey);
        table.triggers().forEach(trigger -> out.ofTrigger(table.oid(), trigger));
        table.rowSecurity().policiesByOid().forEach(this::addPolicy);
    }

    private void addColumn(ColumnDescriptor column) {
        CommentTarget self = relation(table.oid(), column.id());
        out.onType(self, column.type(), column.domain());
        out.onCollation(self, column.collation());
        String sql = column.expressionSql();
        if (sql != null && column.identity() == ColumnDescriptor.Identity.NONE) {
            CommentTarget value = new CommentTarget(Reference.DEFAULT, table.oid(), column.id());
            out.add(value, self, column.isGenerated() ? Type.INTERNAL : Type.AUTOMATIC);
            out.onExpression(value, sql);
            if (column.isGenerated()) {
                out.add(value, new Reference.Columns(sql, false), Type.NORMAL);
            }
        }
    }

    /// An index that serves a constraint is internal to it. Both have the same oid.
    private void addIndex(IndexDescriptor index) {
        CommentTarget self = relation(index.oid(), 0);
        boolean isConstraint = index.constraint() != null || index.primary();
        CommentTarget owner = isConstraint ? address(CommentTarget.CONSTRAINT, index.oid()) : self;
        if (isConstraint) {
            out.add(self, owner, Type.INTERNAL);
            addOrigin(owner);
        }
        addOrigin(self);
        boolean hasPlainColumn = false;
        for (ColumnDescriptor column : table.columns()) {
            if (!index.isAbout(column.id())) {
                continue;
            }
            String sql = column.expressionSql();
            if (column.isHidden() && sql != null) {
                out.onExpression(self, sql);
                out.onCollation(self, column.collation());
                out.embeds(self, column.type());
                out.add(
                        index.isExclusion() ? self : owner,
                        new Reference.Columns(sql, false),
                        Type.AUTOMATIC);
            } else {
                hasPlainColumn = true;
                out.add(owner, relation(table.oid(), column.id()), Type.AUTOMATIC);
            }
        }
        if (!hasPlainColumn) {
            out.add(owner, table.address(), Type.AUTOMATIC);
        }
        index.collations().forEach(collation -> out.onCollation(self, collation));
        addOperatorClasses(self, index);
    }

    private void addOperatorClasses(CommentTarget self, IndexDescriptor index) {
        IndexAttribute.Using using = index.attribute(IndexAttribute.Using.class);
        if (using != null) {
            for (IndexAttribute.ColumnClass each : using.classes()) {
                OperatorClass used = OperatorClasses.named(using.method(), each.name());
                if (used != null && used.extension() != null) {
                    out.add(self, new Reference.NamedExtension(used.extension()), Type.NORMAL);
                }
            }
        }
        if (index.methodName().equals(IndexAttribute.DeclaredMethod.BLOOM)) {
            out.add(
                    self,
                    new Reference.NamedExtension(AvailableExtension.BLOOM.sqlName()),
                    Type.NORMAL);
        }
        IndexAttribute.Exclusion exclusion = index.attribute(IndexAttribute.Exclusion.class);
        if (exclusion != null && exclusion.isGist()) {
            for (ColumnDescriptor column : table.columns()) {
                GistClass used =
                        index.columnIds().contains(column.id())
                                ? GistClass.of(column.type())
                                : null;
                if (used != null && used.isOfExtension()) {
                    out.on(self, Reference.OPERATOR_CLASS, used.oid());
                }
            }
        }
    }

    private void addCheck(CheckDescriptor check) {
        CommentTarget self = address(CommentTarget.CONSTRAINT, check.oid());
        out.onExpression(self, check.expressionSql());
        out.add(self, new Reference.Columns(check.expressionSql(), true), Type.AUTOMATIC);
        out.add(self, new Reference.Columns(check.expressionSql(), false), Type.NORMAL);
    }

    private void addNotNull(NotNullDescriptor notNull) {
        out.add(
                address(CommentTarget.CONSTRAINT, notNull.oid()),
                relation(table.oid(), notNull.columnId()),
                Type.AUTOMATIC);
    }

    private void addForeignKey(ForeignKeyDescriptor key) {
        CommentTarget self = address(CommentTarget.CONSTRAINT, key.oid());
        key.columnIds().forEach(id -> out.add(self, relation(table.oid(), id), Type.AUTOMATIC));
        key.referencedColumnIds()
                .forEach(id -> out.add(self, relation(key.referencedTable(), id), Type.NORMAL));
        out.on(self, CommentTarget.RELATION, key.referencedIndex());
        addOrigin(self);
    }

    private void addPolicy(PolicyDescriptor policy) {
        CommentTarget self = address(CommentTarget.POLICY, policy.oid());
        out.add(self, table.address(), Type.AUTOMATIC);
        Target ownTable = new Reference.Id(Reference.ANY_CLASS, table.oid(), 0);
        policy.conditions().stream()
                .flatMap(condition -> References.targetsOf(condition).stream())
                .filter(target -> !target.equals(ownTable))
                .forEach(target -> out.add(self, target, Type.NORMAL));
    }

    private void addOrigin(CommentTarget part) {
        out.onOrigin(part, table.inheritance().originOf(part.objectOid()), table.oid());
    }
}
