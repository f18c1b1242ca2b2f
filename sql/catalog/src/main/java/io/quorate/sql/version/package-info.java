/// The first cluster version of each built-in object, and the version that a definition or plan needs.
@NullMarked
package io.quorate.sql.version;

import org.jspecify.annotations.NullMarked;
