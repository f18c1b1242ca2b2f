/// What a descriptor records about the progress of upgrades.
@NullMarked
package io.quorate.sql.catalog.upgrade;

import org.jspecify.annotations.NullMarked;
