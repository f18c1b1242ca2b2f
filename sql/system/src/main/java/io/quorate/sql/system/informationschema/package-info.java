/// The views of information_schema.
@NullMarked
package io.quorate.sql.system.informationschema;

import org.jspecify.annotations.NullMarked;
