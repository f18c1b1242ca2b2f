/// The storage of large objects: rows under the oid of their database, which the catalog does not list.
@NullMarked
package io.quorate.sql.largeobject;

import org.jspecify.annotations.NullMarked;
