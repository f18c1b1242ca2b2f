/// The parts of catalog objects: columns, indexes, constraints, triggers, policies, queries, privileges and comments. They
/// refer to objects by oid only.
@NullMarked
package io.quorate.sql.catalog.part;

import org.jspecify.annotations.NullMarked;
