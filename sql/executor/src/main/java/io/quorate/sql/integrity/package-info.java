/// `ADMIN CHECK TABLE`: verifies that indexes equal their table and that constraints hold.
///
/// The check reads keys and values through one transaction at one timestamp. It uses neither query plans
/// nor pushdown, so that a bug in those cannot hide an inconsistency.
@NullMarked
package io.quorate.sql.integrity;

import org.jspecify.annotations.NullMarked;
