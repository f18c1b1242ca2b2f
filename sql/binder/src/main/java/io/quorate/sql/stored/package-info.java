/// The stored form of defaults, checks, index expressions, partition keys and views.
///
/// A definition is stored as *bound SQL* ([BoundSql]): SQL text in which catalog objects are ids and
/// literals are typed values. It means the same under every setting and after every rename, and it does
/// not depend on the planner's classes.
///
/// The binder records what each node of a syntax tree means in a [Resolution]. From that, [Normalizer] and
/// [BoundSqlWriter] produce the stored form, and [Deparser] produces SQL for users. [io.quorate.sql.catalog.References] reads the
/// ids without binding.
@NullMarked
package io.quorate.sql.stored;

import org.jspecify.annotations.NullMarked;
