/// What a plan tells of its keys before it runs, so that its statement can go to the node that leads them.
@NullMarked
package io.quorate.sql.exec.route;

import org.jspecify.annotations.NullMarked;
