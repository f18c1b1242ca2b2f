/// The immutable sorted map in which versions of the catalog share what they have in common.
@NullMarked
package io.quorate.sql.catalog.map;

import org.jspecify.annotations.NullMarked;
