/// What is known about logical nodes: row counts, unique keys and constant columns. Calcite's planners ask
/// through [Metadata], which answers from the catalog and its statistics.
@NullMarked
package io.quorate.sql.optimize.metadata;

import org.jspecify.annotations.NullMarked;
