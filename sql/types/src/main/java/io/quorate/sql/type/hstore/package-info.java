/// The values of the extension `hstore`, and their forms.
@NullMarked
package io.quorate.sql.type.hstore;

import org.jspecify.annotations.NullMarked;
