package io.quorate.sql.parse.ast;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that change rows.
public sealed interface DataStatement extends Statement {
    @Nullable With with();

    Returning returning();

    /// The relation that it changes.
    default QualifiedName target() {
        return switch (this) {
            case Insert insert -> insert.table();
            case Update update -> update.table().name();
            case Delete delete -> delete.table().name();
            case Merge merge -> merge.table().name();
        };
    }

    /// @param columns empty if not written: all of the table, in order
    /// @param source null for DEFAULT VALUES; rows of VALUES may hold [Expression.Default]
    /// @param onConflict null unless written
    record Insert(
            @Nullable With with,
            QualifiedName table,
            @Nullable Name alias,
            List<Target> columns,
            Overriding overriding,
            @Nullable Query source,
            @Nullable OnConflict onConflict,
            Returning returning,
            int position)
            implements DataStatement {
        public Insert {
            columns = List.copyOf(columns);
        }

        public Insert into(@Nullable Name newAlias, List<Target> newColumns) {
            return new Insert(
                    with,
                    table,
                    newAlias,
                    newColumns,
                    overriding,
                    source,
                    onConflict,
                    returning,
                    position);
        }
    }

    record Update(
            @Nullable With with,
            TableExpression.TableReference table,
            List<Assignment> assignments,
            List<TableExpression> from,
            @Nullable Expression where,
            Returning returning,
            int position)
            implements DataStatement {
        public Update {
            assignments = List.copyOf(assignments);
            from = List.copyOf(from);
        }
    }

    record Delete(
            @Nullable With with,
            TableExpression.TableReference table,
            List<TableExpression> using,
            @Nullable Expression where,
            Returning returning,
            int position)
            implements DataStatement {
        public Delete {
            using = List.copyOf(using);
        }
    }

    record Merge(
            @Nullable With with,
            TableExpression.TableReference table,
            TableExpression source,
            Expression on,
            List<MergeWhen> branches,
            Returning returning,
            int position)
            implements DataStatement {
        public Merge {
            branches = List.copyOf(branches);
        }
    }

    /// `RETURNING [WITH (OLD AS o, NEW AS n)] items`.
    record Returning(
            @Nullable Name oldAlias, @Nullable Name newAlias, List<Query.SelectItem> items) {
        public static final Returning NONE = new Returning(null, null, List.of());

        public Returning {
            items = List.copyOf(items);
        }

        public boolean isEmpty() {
            return items.isEmpty();
        }

        public Returning withItems(List<Query.SelectItem> newItems) {
            return new Returning(oldAlias, newAlias, newItems);
        }
    }

    /// A column that is written to, or a part of it: `a`, `a[1]`, `a.field`.
    record Target(Name column, List<Expression.Accessor> accessors) implements Node {
        public Target {
            accessors = List.copyOf(accessors);
        }

        @Override
        public int position() {
            return column.position();
        }
    }

    sealed interface Assignment extends Node {
        /// `a = value`; the value may be [Expression.Default].
        record Single(Target target, Expression value, int position) implements Assignment {}

        /// `(a, b) = source`, where the source is a [Compound.Row], a [Compound.ScalarQuery], or an
        /// expression that the binder refuses.
        record Multiple(List<Target> targets, Expression source, int position)
                implements Assignment {
            public Multiple {
                targets = List.copyOf(targets);
            }
        }
    }

    enum Overriding {
        NONE,
        SYSTEM_VALUE,
        USER_VALUE
    }

    /// @param target null if not written: any conflict, for DO NOTHING only
    /// @param assignments empty for DO NOTHING
    record OnConflict(
            @Nullable ConflictTarget target,
            boolean doNothing,
            List<Assignment> assignments,
            @Nullable Expression where,
            int position)
            implements Node {
        public OnConflict {
            assignments = List.copyOf(assignments);
        }
    }

    sealed interface ConflictTarget extends Node {
        /// `(a, lower(b)) [WHERE …]`: the unique index over just these.
        record Columns(
                List<TableStatement.IndexElement> elements,
                @Nullable Expression where,
                int position)
                implements ConflictTarget {
            public Columns {
                elements = List.copyOf(elements);
            }
        }

        /// `ON CONSTRAINT name`.
        record Constraint(Name name, int position) implements ConflictTarget {}
    }

    /// The rows that a WHEN of MERGE is for.
    enum Match {
        MATCHED,

        /// Rows of the source without one of the target.
        NOT_BY_TARGET,

        /// Rows of the target without one of the source.
        NOT_BY_SOURCE
    }

    /// @param condition of AND; null unless written
    record MergeWhen(Match match, @Nullable Expression condition, MergeAction action, int position)
            implements Node {}

    sealed interface MergeAction extends Node {
        record Update(List<Assignment> assignments, int position) implements MergeAction {
            public Update {
                assignments = List.copyOf(assignments);
            }
        }

        record Delete(int position) implements MergeAction {}

        /// @param values null for DEFAULT VALUES
        record Insert(
                List<Target> columns,
                Overriding overriding,
                Compound.@Nullable Row values,
                int position)
                implements MergeAction {
            // NullAway can miss the annotation of `values` in a compact constructor.
            public Insert(
                    List<Target> columns,
                    Overriding overriding,
                    Compound.@Nullable Row values,
                    int position) {
                this.columns = List.copyOf(columns);
                this.overriding = overriding;
                this.values = values;
                this.position = position;
            }
        }

        record DoNothing(int position) implements MergeAction {}
    }
}
