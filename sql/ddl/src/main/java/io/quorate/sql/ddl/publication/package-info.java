/// The statements on publications and replica identities, and what those ask of other schema changes.
@NullMarked
package io.quorate.sql.ddl.publication;

import org.jspecify.annotations.NullMarked;
