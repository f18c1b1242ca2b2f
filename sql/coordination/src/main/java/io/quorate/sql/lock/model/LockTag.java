package io.quorate.sql.lock.model;

import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;

/// What is locked.
public sealed interface LockTag {
    /// A table or view.
    static LockTag relation(long oid) {
        return new Relation(oid);
    }

    /// Anything in the catalog that schema changes contend for.
    static LockTag object(String name) {
        return new CatalogObject(name);
    }

    default LockSpace space() {
        return this instanceof Advisory ? LockSpace.ADVISORY : LockSpace.TABLES;
    }

    /// For error messages.
    default String describe() {
        return switch (this) {
            case Relation(long oid) -> "relation " + oid;
            case Copies(long table) -> "the copies of relation " + table;
            case CatalogObject(String name) -> "catalog object " + name;
            case Advisory advisory ->
                    "advisory lock [%d,%d,%d,%d]"
                            .formatted(
                                    advisory.database(),
                                    advisory.high(),
                                    advisory.low(),
                                    advisory.keyCount());
        };
    }

    @Tag(1)
    record Relation(long oid) implements LockTag {}

    @Tag(2)
    record CatalogObject(String name) implements LockTag {
        /// Makes the commits of schema versions take turns. It is the lock that nodes reserve.
        public static final CatalogObject SCHEMA_VERSION = new CatalogObject("schema version");
    }

    /// @param isPair whether the key was given as two integers, which names another lock than the same 64 bits
    @Tag(3)
    record Advisory(long database, @Fixed long key, boolean isPair) implements LockTag {
        public long high() {
            return key >>> Integer.SIZE;
        }

        public long low() {
            return key & 0xffff_ffffL;
        }

        public int keyCount() {
            return isPair ? 2 : 1;
        }
    }

    /// The nodes' copies of a reference table.
    @Tag(4)
    record Copies(long table) implements LockTag {}
}
