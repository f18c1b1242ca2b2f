package io.quorate.sql.catalog.part;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Who owns an object and what others may do with it. An object without one is the superuser's, with the
/// rights that its kind begins with.
///
/// @param object its oid
/// @param owner the oid of a role
/// @param grants null as long as nothing was granted or revoked
public record RightsDescriptor(long object, long owner, @Nullable List<Grant> grants) {
    /// Everybody, as somebody to grant to.
    public static final long PUBLIC = 0;

    /// In the order in which PostgreSQL lists them. The order is that of the stored bits.
    public enum Right {
        INSERT('a'),
        SELECT('r'),
        UPDATE('w'),
        DELETE('d'),
        TRUNCATE('D'),
        REFERENCES('x'),
        TRIGGER('t'),
        USAGE('U'),
        CREATE('C'),
        TEMPORARY('T'),
        CONNECT('c'),
        EXECUTE('X'),
        MAINTAIN('m');

        private final char letter;

        Right(char letter) {
            this.letter = letter;
        }

        public char letter() {
            return letter;
        }
    }

    /// The kinds of objects that have privileges. The order is that of the stored numbers.
    public enum Kind {
        /// Views and materialized views too.
        TABLE('r'),
        SEQUENCE('S'),
        SCHEMA('n'),
        TYPE('T'),
        FUNCTION('f'),
        DATABASE('d'),
        LARGE_OBJECT('L');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        /// As in `pg_default_acl`.
        public char letter() {
            return letter;
        }

        /// What GRANT can name, and REVOKE ALL takes.
        public Set<Right> validRights() {
            Set<Right> valid = EnumSet.copyOf(rights());
            if (this == TABLE) {
                valid.add(Right.MAINTAIN);
            }
            return valid;
        }

        /// What GRANT ALL gives. As in PostgreSQL 15, that is without MAINTAIN.
        public Set<Right> rights() {
            return switch (this) {
                case TABLE -> EnumSet.range(Right.INSERT, Right.TRIGGER);
                case SEQUENCE -> EnumSet.of(Right.SELECT, Right.UPDATE, Right.USAGE);
                case SCHEMA -> EnumSet.of(Right.USAGE, Right.CREATE);
                case TYPE -> EnumSet.of(Right.USAGE);
                case FUNCTION -> EnumSet.of(Right.EXECUTE);
                case DATABASE -> EnumSet.of(Right.CREATE, Right.TEMPORARY, Right.CONNECT);
                case LARGE_OBJECT -> EnumSet.of(Right.SELECT, Right.UPDATE);
            };
        }
    }

    /// @param column the number of a column, 0 for the whole object
    /// @param grantable those of `rights` that the grantee may grant on
    public record Grant(
            long grantee, long grantor, int column, Set<Right> rights, Set<Right> grantable) {
        public Grant {
            rights = Set.copyOf(rights);
            grantable = Set.copyOf(grantable);
        }
    }

    public RightsDescriptor {
        grants = grants == null ? null : List.copyOf(grants);
    }
}
