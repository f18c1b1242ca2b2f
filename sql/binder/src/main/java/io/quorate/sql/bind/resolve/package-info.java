/// Resolves operators, type names, coercions, fields, output names and sort keys.
@NullMarked
package io.quorate.sql.bind.resolve;

import org.jspecify.annotations.NullMarked;
