/// What the tests of logical replication share.
@NullMarked
package io.quorate.sql.feed;

import org.jspecify.annotations.NullMarked;
