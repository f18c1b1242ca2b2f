/// Converts the catalog data of earlier releases to its present form, before a database's first
/// session ([CatalogUpgrade]) and inside a restore ([RestoreUpgrade]).
///
/// A *shared partition* is a partition of cluster version 1 or 2. It is an entry in its table's
/// descriptor, and its rows lie among the table's keys. Outside this package such a table is a plain
/// one without partitions.
@NullMarked
package io.quorate.sql.upgrade;

import org.jspecify.annotations.NullMarked;
