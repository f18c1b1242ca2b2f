/// Order, equality and hashes of values of any type ([Datums]), and ranges, which are built on them.
@NullMarked
package io.quorate.sql.type.value;

import org.jspecify.annotations.NullMarked;
