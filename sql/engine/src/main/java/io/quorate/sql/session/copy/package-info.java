/// COPY in both directions, with the formats that PostgreSQL's manual describes under COPY, "File Formats".
@NullMarked
package io.quorate.sql.session.copy;

import org.jspecify.annotations.NullMarked;
