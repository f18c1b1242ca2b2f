/// What sessions get from their node: shared services, logins, workspaces and cancellation.
@NullMarked
package io.quorate.sql.session.service;

import org.jspecify.annotations.NullMarked;
