/// What a session is apart from its statements: its login, its activity, its notices, and what names mean in it.
@NullMarked
package io.quorate.sql.session.state;

import org.jspecify.annotations.NullMarked;
