/// Tests of reading what COPY is sent.
@NullMarked
package io.quorate.sql.session.copy;

import org.jspecify.annotations.NullMarked;
