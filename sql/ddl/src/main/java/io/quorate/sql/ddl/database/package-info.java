/// CREATE, ALTER and DROP of databases and of the extensions in them.
@NullMarked
package io.quorate.sql.ddl.database;

import org.jspecify.annotations.NullMarked;
