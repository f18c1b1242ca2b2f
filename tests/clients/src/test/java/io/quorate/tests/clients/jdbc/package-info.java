/// The JDBC API through pgjdbc.
@NullMarked
package io.quorate.tests.clients.jdbc;

import org.jspecify.annotations.NullMarked;
