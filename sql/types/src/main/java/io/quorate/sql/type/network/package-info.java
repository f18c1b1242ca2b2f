/// Values of inet, cidr, macaddr and macaddr8.
@NullMarked
package io.quorate.sql.type.network;

import org.jspecify.annotations.NullMarked;
