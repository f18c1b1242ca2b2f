package io.quorate.sql.catalog.reference;

import io.quorate.sql.catalog.part.CommentTarget;

/// A dependency as a descriptor states it. The dependency graph resolves its target.
///
/// @param from the object, or the part of it that has the dependency
public record Reference(CommentTarget from, Target target, Type type) {
    /// The class of a target of which only the oid is stored.
    public static final long ANY_CLASS = 0;

    /// `pg_attrdef`. A default has the oid of its table and the number of its column.
    public static final long DEFAULT = 2604;

    /// `pg_rewrite`. The query of a view is a rule with the view's oid.
    public static final long RULE = 2618;

    /// `pg_opclass`.
    public static final long OPERATOR_CLASS = 2616;

    /// `pg_ts_dict`.
    public static final long DICTIONARY = 3600;

    /// `pg_ts_template`.
    public static final long TEMPLATE = 3764;

    /// The effect of a dependency on DROP.
    public enum Type {
        /// Dropping the target needs CASCADE.
        NORMAL("n"),
        /// The dependent is dropped silently with the target.
        AUTOMATIC("a"),
        /// The dependent is part of the target's implementation: dropping either drops both.
        INTERNAL("i"),
        /// As [#INTERNAL], for a member of an extension.
        MEMBER("e"),
        /// From a partition's index, constraint or trigger to that of its parent. It cannot be dropped alone.
        PARTITION_PRIMARY("P"),
        /// From the same to its partition.
        PARTITION_SECONDARY("S"),
        /// The descriptor embeds the definition of the target, a type. DROP and `pg_depend` ignore this.
        EMBEDDED("");

        private final String code;

        Type(String code) {
            this.code = code;
        }

        /// The value of `pg_depend.deptype`.
        public String code() {
            return code;
        }
    }

    public sealed interface Target {}

    /// An object or a part of one. Its class may be [#ANY_CLASS].
    public record Id(CommentTarget address) implements Target {
        public Id(long classOid, long oid, int column) {
            this(new CommentTarget(classOid, oid, column));
        }
    }

    public record NamedSchema(String name) implements Target {}

    public record NamedExtension(String name) implements Target {}

    /// All objects that a text of bound SQL names. The text is parsed only when they are needed.
    public record Sql(String text, boolean isStatement) implements Target {}

    /// The columns of the descriptor's own table that an expression names. With [Type#INTERNAL] the direction is reversed:
    /// the columns of a partition key are internal to their table.
    ///
    /// @param orTable whether an expression without columns refers to the whole table
    public record Columns(String expression, boolean orTable) implements Target {}
}
