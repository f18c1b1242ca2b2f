/// Derives the boundaries, co-location groups and placement rules of regions from the catalog, and
/// places new storage in its zones before it is written.
///
/// A *storage* is the keys under one storage number: those of a table, of a separately built
/// index, or of a database's large objects.
@NullMarked
package io.quorate.sql.placement;

import org.jspecify.annotations.NullMarked;
