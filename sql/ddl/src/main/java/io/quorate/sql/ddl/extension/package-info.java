/// Registering, installing, updating and moving extensions. A *member* is an object that a script
/// of an extension has created.
@NullMarked
package io.quorate.sql.ddl.extension;

import org.jspecify.annotations.NullMarked;
