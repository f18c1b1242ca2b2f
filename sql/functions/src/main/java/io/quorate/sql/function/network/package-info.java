/// Functions and operators of inet, cidr and MAC addresses.
@NullMarked
package io.quorate.sql.function.network;

import org.jspecify.annotations.NullMarked;
