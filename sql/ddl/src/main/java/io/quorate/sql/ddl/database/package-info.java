/// CREATE, ALTER and DROP of databases.
@NullMarked
package io.quorate.sql.ddl.database;

import org.jspecify.annotations.NullMarked;
