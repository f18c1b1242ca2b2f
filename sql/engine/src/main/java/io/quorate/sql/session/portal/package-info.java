/// Portals and cursors. The protocol's Bind and SQL's DECLARE create them in one namespace, and both Execute and FETCH
/// read either kind.
@NullMarked
package io.quorate.sql.session.portal;

import org.jspecify.annotations.NullMarked;
